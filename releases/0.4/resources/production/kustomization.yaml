# The group treasury. This directory holds no secret, so you can commit it. Apply it with `kubectl apply -k`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- group.yaml
- policy.yaml
- certificate.yaml
- kaspad.yaml
