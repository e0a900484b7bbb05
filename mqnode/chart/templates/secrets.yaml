{{- /* Each Secret is generated once. Upgrades, and installations over kept volumes, find it and leave it as it is. */}}
{{- $name := include "mq.name" . }}
{{- range $kind, $own := .Values.existingSecrets }}
{{- if not $own }}
{{- $secret := printf "%s-%s" $name $kind }}
{{- $existing := lookup "v1" "Secret" $.Release.Namespace $secret }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "mq.keptMetadata" (list $ $secret) | nindent 2 }}
type: {{ eq $kind "tls" | ternary "kubernetes.io/tls" "Opaque" }}
data:
  {{- if $existing }}
  {{- toYaml $existing.data | nindent 2 }}
  {{- else if eq $kind "cluster" }}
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
  {{- $names := concat (list (printf "*.%s" (include "mq.domain" $)) "localhost") (include "mq.clientNames" $ | fromJsonArray) }}
  {{- $certificate := genSignedCert (printf "%s node" $name) (list "127.0.0.1") $names 3650 $ca }}
  ca.crt: {{ $ca.Cert | b64enc }}
  tls.crt: {{ $certificate.Cert | b64enc }}
  tls.key: {{ $certificate.Key | b64enc }}
  {{- end }}
{{- end }}
{{- end }}
