apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "mq.keptMetadata" (list . (include "mq.name" .)) | nindent 2 }}
data:
  nodes: {{ include "mq.nodes" . | quote }}
  config.json: {{ include "mq.config" . | quote }}
