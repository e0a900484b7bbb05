{{/* The name by which mqctl knows the cluster. */}}
{{- define "mq.cluster" -}}
{{- $name := .Values.clusterName | default .Release.Name -}}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$" $name) -}}
{{- fail (printf "the release name, or else the value clusterName, must be up to 40 lower-case letters, digits and dashes, and start with a letter; got %q" $name) -}}
{{- end -}}
{{ $name }}
{{- end }}

{{/* The prefix of all names. mqctl relies on the names of the objects, and on the port numbers. */}}
{{- define "mq.name" -}}
{{ include "mq.cluster" . }}-mq
{{- end }}

{{/* The domain below which each pod has its name. */}}
{{- define "mq.domain" -}}
{{ include "mq.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "mq.selector" -}}
app.kubernetes.io/name: mq
app.kubernetes.io/instance: {{ include "mq.cluster" . | quote }}
{{- end }}

{{- define "mq.labels" -}}
{{ include "mq.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The current number of nodes, which mqctl cluster scale records in the ConfigMap. */}}
{{- define "mq.nodes" -}}
{{- $existing := lookup "v1" "ConfigMap" .Release.Namespace (include "mq.name" .) -}}
{{- dig "data" "nodes" .Values.initialNodes $existing -}}
{{- end }}

{{/* The names of the client Service, and the user's own, as a JSON list. */}}
{{- define "mq.clientNames" -}}
{{- $name := include "mq.name" . -}}
{{- $qualified := printf "%s.%s" $name .Release.Namespace -}}
{{- concat (list $name $qualified (printf "%s.svc" $qualified) (printf "%s.svc.%s" $qualified .Values.clusterDomain)) .Values.hostNames | toJson -}}
{{- end }}

{{/* What all nodes have in their CONFIG.json. */}}
{{- define "mq.config" -}}
{{- merge (dict "host_names" (include "mq.clientNames" . | fromJsonArray)) .Values.config | toJson -}}
{{- end }}

{{/* OpenShift admits a pod only with the user and groups that it assigns itself. */}}
{{- define "mq.podSecurityContext" -}}
{{- $ids := dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001 -}}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" -}}
{{- $ids = dict -}}
{{- end -}}
{{- $always := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- mergeOverwrite $always (.Values.podSecurityContext | default $ids) | toYaml -}}
{{- end }}
