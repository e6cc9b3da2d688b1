apiVersion: v1
kind: Namespace
metadata:
  name: GROUP_NAMESPACE
  labels: {pod-security.kubernetes.io/enforce: restricted}
  # Deleting the namespace deletes the members' keys and databases.
  annotations:
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
