{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "mq.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- merge (include "mq.labels" . | fromYaml) .Values.podMonitor.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "mq.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
{{- end }}
