# A pod that mounts a member's volume while its signer is stopped. Use it to copy a backup there (docs/runbook.md).
apiVersion: v1
kind: Pod
metadata:
  name: restore
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    # These three must be those of the signer. On OpenShift, remove them.
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    seccompProfile: {type: RuntimeDefault}
  containers:
  - name: restore
    # Any image that has tar. One under igra.dev/ must never be pulled, because that domain is not ours.
    image: igra.dev/signer:0.2.0
    imagePullPolicy: Never
    command: [sleep, 1h]
    securityContext:
      allowPrivilegeEscalation: false
      capabilities: {drop: [ALL]}
    volumeMounts:
    - {name: data, mountPath: /var/lib/igra}
  volumes:
  - name: data
    persistentVolumeClaim:
      claimName: treasury-alpha
