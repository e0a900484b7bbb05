{{- /*
Each Secret is generated if it is missing. It is a hook, and so no part of any revision: neither an upgrade nor a rollback
nor helm uninstall changes it.
*/}}
{{- $name := include "mq.name" . }}
{{- range $kind, $own := .Values.existingSecrets }}
{{- $secret := printf "%s-%s" $name $kind }}
{{- if not (or $own (lookup "v1" "Secret" $.Release.Namespace $secret)) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mq.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
type: {{ eq $kind "tls" | ternary "kubernetes.io/tls" "Opaque" }}
data:
  {{- if eq $kind "cluster" }}
  cluster-secret: {{ randAlphaNum 43 | b64enc }}
  admin-token: {{ randAlphaNum 43 | b64enc }}
  {{- else if eq $kind "users" }}
  {{- $token := randAlphaNum 43 }}
  {{- $all := list "*" }}
  {{- $user := dict "name" "app" "secret" $token "produce" $all "consume" $all "manage" $all }}
  users.yaml: {{ dict "users" (list $user) | toPrettyJson | b64enc }}
  app-token: {{ $token | b64enc }}
  {{- else }}
  {{- $ca := genCA (printf "%s CA" $name) 3650 }}
  {{- $names := list (printf "*.%s" (include "mq.domain" $)) "localhost" }}
  {{- $addresses := list "127.0.0.1" }}
  {{- range include "mq.clientNames" $ | fromJsonArray }}
  {{- if regexMatch "^[0-9.]+$|:" . }}
  {{- $addresses = append $addresses . }}
  {{- else }}
  {{- $names = append $names . }}
  {{- end }}
  {{- end }}
  {{- $certificate := genSignedCert (printf "%s node" $name) $addresses $names 3650 $ca }}
  ca.crt: {{ $ca.Cert | b64enc }}
  tls.crt: {{ $certificate.Cert | b64enc }}
  tls.key: {{ $certificate.Key | b64enc }}
  {{- end }}
{{- end }}
{{- end }}
