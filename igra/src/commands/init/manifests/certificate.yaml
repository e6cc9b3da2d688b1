# The TLS certificate of the members' API, from a private CA. To use your own CA, name it in the last `issuerRef`, and
# delete the first three resources.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: GROUP_NAME-self-signed, namespace: GROUP_NAMESPACE}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: GROUP_NAME-tls-ca, namespace: GROUP_NAMESPACE}
spec:
  isCA: true
  commonName: GROUP_NAME CA
  secretName: GROUP_NAME-tls-ca
  issuerRef: {name: GROUP_NAME-self-signed}
  # Each application's connection file has a copy of this certificate.
  duration: 175200h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: GROUP_NAME-tls-ca, namespace: GROUP_NAMESPACE}
spec:
  ca: {secretName: GROUP_NAME-tls-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: GROUP_NAME-tls, namespace: GROUP_NAMESPACE}
spec:
  secretName: GROUP_NAME-tls
  issuerRef: {name: GROUP_NAME-tls-ca}
  privateKey: {algorithm: ECDSA, size: 256}
  usages: [digital signature, server auth]
  dnsNames:
