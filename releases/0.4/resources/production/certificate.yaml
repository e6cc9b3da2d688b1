# The TLS certificate of the members' API, from a private CA. To use your own CA, name it in the last `issuerRef`, and
# delete the first three resources.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: treasury-self-signed, namespace: treasury}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: treasury-tls-ca, namespace: treasury}
spec:
  isCA: true
  commonName: treasury CA
  secretName: treasury-tls-ca
  issuerRef: {name: treasury-self-signed}
  # Each application's connection file has a copy of this certificate.
  duration: 175200h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: treasury-tls-ca, namespace: treasury}
spec:
  ca: {secretName: treasury-tls-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: treasury-tls, namespace: treasury}
spec:
  secretName: treasury-tls
  issuerRef: {name: treasury-tls-ca}
  privateKey: {algorithm: ECDSA, size: 256}
  usages: [digital signature, server auth]
  dnsNames:
  - treasury-api.treasury.svc
  - treasury-api
  - treasury-alpha-0.treasury-gossip.treasury.svc
  - treasury-alpha-0.treasury-gossip
  - treasury-beta-0.treasury-gossip.treasury.svc
  - treasury-beta-0.treasury-gossip
  - treasury-gamma-0.treasury-gossip.treasury.svc
  - treasury-gamma-0.treasury-gossip
  - treasury-delta-0.treasury-gossip.treasury.svc
  - treasury-delta-0.treasury-gossip
