# The group GROUP_NAME. This directory holds no secret, so you can commit it. Apply it with `kubectl apply -k`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
