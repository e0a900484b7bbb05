# Gives each pod its name. No pod is ready before a majority of them have found each other.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "mq.name" . }}-nodes
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mq.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "mq.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 8443, targetPort: client}
    - {name: peer, port: 18443, targetPort: peer}
---
# Leads clients to any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "mq.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mq.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "mq.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 8443, targetPort: client}
