# A pod that mounts a member's PVC while its signer is stopped, so that you can copy a backup onto the PVC. See "Restore
# a member from a backup" in docs/runbook.md.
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
    # These three ids must match the signer's. On OpenShift, remove them.
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    seccompProfile: {type: RuntimeDefault}
  containers:
  - name: restore
    # Any image that contains tar. Never pull an image under igra.dev/: the project does not own that domain.
    image: igra.dev/signer:0.3.0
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
