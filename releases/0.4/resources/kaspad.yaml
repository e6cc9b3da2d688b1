# A Kaspa node for testnet-10, which signers reach at grpc://kaspad.kaspa:16210. Its first sync takes hours.
#
# For mainnet:
# - Remove the arguments --testnet and --netsuffix, and change the port to 16110 everywhere.
# - Request at least cpu: "8" and memory: 16Gi.
# - Request storage: 2Ti. rusty-kaspa requires at least 640 GB, but this Kaspa node keeps seven days of blocks, which
#   need 1.6 TB if the blocks are full. Set the size before you apply this file: a StatefulSet's volumeClaimTemplates
#   are immutable.
apiVersion: v1
kind: Namespace
metadata:
  name: kaspa
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: v1
kind: Service
metadata: {name: kaspad, namespace: kaspa}
spec:
  selector: {app.kubernetes.io/name: kaspad}
  ports:
  - {name: grpc, port: 16210}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kaspad, namespace: kaspa}
spec:
  serviceName: kaspad
  selector:
    matchLabels: {app.kubernetes.io/name: kaspad}
  template:
    metadata:
      labels: {app.kubernetes.io/name: kaspad}
    spec:
      automountServiceAccountToken: false
      # Otherwise the Service would set KASPAD_… variables, and kaspad reads such variables as settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: kaspad
        image: docker.io/kaspanet/rusty-kaspad:v2.1.0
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
        - --yes
        ports:
        - {name: grpc, containerPort: 16210}
        readinessProbe:
          tcpSocket: {port: grpc}
        resources:
          requests: {cpu: "2", memory: 8Gi}
        securityContext:
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /data}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 300Gi}
