apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "mq.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mq.labels" . | nindent 4 }}
  annotations:
    # It must outlive the release, as the volumes do.
    helm.sh/resource-policy: keep
data:
  nodes: {{ include "mq.nodes" . | quote }}
  allow-new-cluster: {{ ne (toString .Values.allowNewCluster) "false" | quote }}
  config.json: {{ include "mq.config" . | quote }}
