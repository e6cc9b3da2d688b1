# The nodes have their own namespace, so that they stay apart from the keys. A successor of the group inherits
# their URLs, so move this file to its directory before you delete this one.
apiVersion: v1
kind: Namespace
metadata:
  name: NODE_NAMESPACE
  labels:
    pod-security.kubernetes.io/enforce: restricted
    igra.dev/kaspa-chain: "true"
  # Deleting the namespace deletes the chain.
  annotations:
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
---
# A Kaspa node's gRPC port has no authentication.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: kaspad, namespace: NODE_NAMESPACE}
spec:
  podSelector: {}
  ingress:
  - from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: GROUP_NAMESPACE}
---
apiVersion: v1
kind: Service
metadata: {name: kaspad, namespace: NODE_NAMESPACE}
spec:
  clusterIP: None
  # A member must reach a node that is still syncing, to report its progress.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: kaspad}
  ports:
  - {name: grpc, port: NODE_PORT}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: kaspad, namespace: NODE_NAMESPACE}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: kaspad}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kaspad, namespace: NODE_NAMESPACE}
spec:
  replicas: NODE_COUNT
  podManagementPolicy: Parallel
  # Gives a member time to return to its node before the next node restarts.
  minReadySeconds: 10
  serviceName: kaspad
  selector:
    matchLabels: {app.kubernetes.io/name: kaspad}
  # A node needs an SSD. You cannot change the size or the class here after you have applied this file.
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [NODE_MODE]
      storageClassName: NODE_CLASS
      resources:
        requests: {storage: NODE_STORAGE}
  template:
    metadata:
      labels: {app.kubernetes.io/name: kaspad, igra.dev/kaspa-node: "true"}
    spec:
      automountServiceAccountToken: false
      imagePullSecrets: NODE_SECRETS
      # Otherwise the Service would set KASPAD_… variables, and kaspad reads such variables as settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 120
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels: {app.kubernetes.io/name: kaspad}
      securityContext:
        runAsNonRoot: true
        runAsUser: NODE_USER
        fsGroup: NODE_USER
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: kaspad
        securityContext:
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /data}
        ports:
        - {name: grpc, containerPort: NODE_PORT}
        readinessProbe:
          tcpSocket: {port: grpc}
        resources:
          requests: NODE_REQUESTS
        image: NODE_IMAGE
        imagePullPolicy: NODE_PULL
