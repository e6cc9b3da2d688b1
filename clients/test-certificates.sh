#!/bin/sh
# Writes certificates for the packages' tests into the current directory. The CA `root` signs the CA `middle`, which signs
# `leaf`. No CA has a keyUsage. `other` is an unrelated CA, and `forged` is signed by `leaf`, which is no CA.
set -eu
issue() {
    name=$1 is_ca=$2
    shift 2
    openssl req -x509 -config /dev/null -newkey ed25519 -nodes -subj "/CN=$name" -keyout "$name.key" -out "$name.crt" \
        -addext "basicConstraints=critical,CA:$is_ca" "$@"
}
issue root TRUE
issue other TRUE
issue middle TRUE -CA root.crt -CAkey root.key
issue leaf FALSE -CA middle.crt -CAkey middle.key -addext subjectAltName=IP:127.0.0.1
issue misnamed FALSE -CA middle.crt -CAkey middle.key -addext subjectAltName=DNS:elsewhere.example
issue forged FALSE -CA leaf.crt -CAkey leaf.key -addext subjectAltName=IP:127.0.0.1
cat leaf.key leaf.crt middle.crt > leaf.pem
cat misnamed.key misnamed.crt middle.crt > misnamed.pem
cat forged.key forged.crt leaf.crt middle.crt > forged.pem
