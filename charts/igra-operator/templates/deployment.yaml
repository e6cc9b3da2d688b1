apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "igra-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "igra-operator.labels" . | nindent 4 }}
  {{- with .Values.deploymentAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  # Operators of two versions must not take turns, because each would restart the signers with its own settings.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "igra-operator.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "igra-operator.labelsWith" (dict "root" . "more" .Values.podLabels) | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "igra-operator.pod" . | nindent 6 }}
      {{- $usual := dict "maxSkew" 1 "topologyKey" "kubernetes.io/hostname" "whenUnsatisfiable" "ScheduleAnyway" }}
      {{- $own := dict "labelSelector" (dict "matchLabels" (include "igra-operator.selector" . | fromYaml)) }}
      topologySpreadConstraints:
      {{- range .Values.topologySpreadConstraints | default (list $usual) }}
      - {{ hasKey . "labelSelector" | ternary . (merge (dict) . $own) | toJson }}
      {{- end }}
      containers:
      - name: operator
        {{- include "igra-operator.container" . | nindent 8 }}
        args:
        - run
        - --refuse-unknown-fields
        {{- include "igra-operator.reach" . | nindent 8 }}
        - --signer-image={{ .Values.signerImage }}
        {{- range .Values.signerImages }}
        - --allow-signer-image={{ . }}
        {{- end }}
        - --log-format={{ .Values.logFormat }}
        - --log-level={{ .Values.logLevel }}
        ports:
        - {name: admin, containerPort: 8081, protocol: TCP}
        livenessProbe:
          httpGet: {path: /livez, port: admin}
          initialDelaySeconds: 10
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe:
          httpGet: {path: /readyz, port: admin}
          initialDelaySeconds: 3
          periodSeconds: 2
          timeoutSeconds: 5
