# A Kaspa node for each member. For their machines, disks and upgrades, see docs/guides/run-kaspa-nodes.md.
# The nodes have their own namespace, so that they stay apart from the keys. A successor of the group inherits
# their URLs, so move this file to its directory before you delete this one.
apiVersion: v1
kind: Namespace
metadata:
  name: treasury-kaspa
  labels:
    pod-security.kubernetes.io/enforce: restricted
  # Deleting the namespace deletes the chain.
  annotations:
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
---
# A Kaspa node's gRPC port has no authentication.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: kaspad, namespace: treasury-kaspa}
spec:
  podSelector: {}
  ingress:
  - from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: treasury}
---
apiVersion: v1
kind: Service
metadata: {name: kaspad, namespace: treasury-kaspa}
spec:
  clusterIP: None
  # A member must reach a node that is still syncing, to report its progress.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: kaspad}
  ports:
  - {name: grpc, port: 16210}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: kaspad, namespace: treasury-kaspa}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: kaspad}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kaspad, namespace: treasury-kaspa}
spec:
  replicas: 4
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
      accessModes: [ReadWriteOncePod]
      resources:
        requests: {storage: 300Gi}
  template:
    metadata:
      labels: {app.kubernetes.io/name: kaspad, igra.dev/kaspa-node: "true"}
    spec:
      automountServiceAccountToken: false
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
        runAsUser: 65532
        fsGroup: 65532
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
        - {name: grpc, containerPort: 16210}
        readinessProbe:
          tcpSocket: {port: grpc}
        resources:
          requests: {cpu: "2", memory: 8Gi}
        image: "docker.io/kaspanet/rusty-kaspad:v2.1.0"
        imagePullPolicy: IfNotPresent
        command: [/app/kaspad]
        args:
        - --testnet
        - --netsuffix=10
        # Signers need this index to look up the UTXOs of the group's address.
        - --utxoindex
        # By default kaspad listens only on loopback. If the cluster's primary IP family is IPv6, use [::]:16210.
        - --rpclisten=0.0.0.0:16210
        # Each signer holds up to six connections, and igra reserve lock must find a free one. The default is 128.
        - --rpcmaxclients=1024
        # Lets a signer catch up after up to a week of downtime. By default kaspad prunes blocks after 30 hours.
        - --retention-period-days=7
        - --appdir=/data
        - --nologfiles
        - --disable-upnp
        # Answers the question before a database upgrade. It also lets an older version erase a newer database.
        - --yes
      # Makes the pod ready only while the node has caught up. Drains and rolling updates wait for that.
      - name: probe
        image: "registry.example/igra/signer:0.5.0"
        imagePullPolicy: IfNotPresent
        args: [probe, "--node=grpc://127.0.0.1:16210", "--listen=0.0.0.0:8081"]
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        resources:
          requests: {cpu: 10m, memory: 32Mi}
        readinessProbe:
          httpGet: {path: /ready, port: 8081}
          periodSeconds: 2
          timeoutSeconds: 5
