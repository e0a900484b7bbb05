{{- /*
What is known about this installation. It is a hook, so that helm rollback and helm uninstall leave it alone. Only two
things write it: each helm install, and the upgrade that turns faults off. So a release that has been in production never
becomes one for testing again. mqctl adds cluster-id when it has seen the cluster.
*/}}
{{- $name := include "mq.name" . }}
{{- $known := dig "data" dict (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-installation" $name)) }}
{{- if or .Release.IsInstall (and (not .Values.allowFaults) (ne (get $known "testing") "false")) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-installation
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mq.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-1"
data:
  install-id: {{ .Values.installId | default "" | quote }}
  testing: {{ and .Values.allowFaults (not (empty .Values.installId)) | quote }}
  {{- /* An installation without any volume claims asks for a new cluster. */}}
  {{- $continues := .Release.IsUpgrade }}
  {{- if get $known "cluster-id" }}
  {{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
  {{- $continues = or $continues (regexMatch (printf "^data-%s-[0-9]+$" $name) .metadata.name) }}
  {{- end }}
  {{- if $continues }}
  cluster-id: {{ get $known "cluster-id" | quote }}
  {{- end }}
  {{- end }}
{{- end }}
