apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "mq.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mq.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "mq.selector" . | nindent 6 }}
