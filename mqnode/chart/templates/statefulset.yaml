{{- $name := include "mq.name" . }}
{{- $secrets := dict }}
{{- range $kind, $own := .Values.existingSecrets }}
{{- $_ := set $secrets $kind ($own | default (printf "%s-%s" $name $kind)) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mq.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ include "mq.nodes" . }}
  # No pod is ready before a majority of them runs.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      {{- include "mq.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "mq.labels" . | nindent 8 }}
      annotations:
        {{- merge (dict "checksum/config" (include "mq.config" . | sha256sum)) .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds | int }}
      securityContext:
        {{- include "mq.podSecurityContext" . | nindent 8 }}
      affinity:
        podAntiAffinity:
          {{- $sameHost := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "mq.selector" . | fromYaml)) }}
          {{- if eq .Values.spread "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            {{- list $sameHost | toYaml | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- list (dict "weight" 100 "podAffinityTerm" $sameHost) | toYaml | nindent 12 }}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "mq.selector" . | nindent 14 }}
      {{- range $field := list "imagePullSecrets" "nodeSelector" "priorityClassName" "tolerations" }}
      {{- with index $.Values $field }}
      {{ $field }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      containers:
        - name: mqnode
          image: {{ .Values.image | default (printf "localhost/mqnode:%s" .Chart.AppVersion) | quote }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          command: [/bin/mqnode-pod, run]
          args:
            - --host=$(POD_NAME).{{ include "mq.domain" . }}
            - --port=8443
            - --internal-port=18443
            - --metrics-port=9464
            - --volume=/data
            - --settings=/etc/mq/settings
            - --tls=/etc/mq/tls
            {{- /* The rest of the grace period is for the stop itself. */}}
            - --stop-wait={{ sub .Values.terminationGracePeriodSeconds 20 }}
            - --
            - --users=/etc/mq/users/users.yaml
            {{- if .Values.allowFaults }}
            - --allow-faults
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: MQ_CLUSTER_SECRET
              valueFrom:
                secretKeyRef: {name: {{ quote $secrets.cluster }}, key: cluster-secret}
            - name: MQ_ADMIN_TOKEN
              valueFrom:
                secretKeyRef: {name: {{ quote $secrets.cluster }}, key: admin-token}
            {{- /* A rotation adds these keys. */}}
            {{- range $key := list "next-cluster-secret" "next-admin-token" "session-key" }}
            - name: MQ_{{ $key | upper | replace "-" "_" }}
              valueFrom:
                secretKeyRef: {name: {{ quote $secrets.cluster }}, key: {{ $key }}, optional: true}
            {{- end }}
            {{- if (.Values.resources.limits).memory }}
            - name: MQ_MEMORY_LIMIT
              valueFrom:
                resourceFieldRef: {resource: limits.memory}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: client, containerPort: 8443}
            - {name: peer, containerPort: 18443}
            - {name: metrics, containerPort: 9464}
          # A node answers once it has read its data, which may take long.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 12
            terminationGracePeriodSeconds: 20
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: settings, mountPath: /etc/mq/settings, readOnly: true}
            - {name: tls, mountPath: /etc/mq/tls, readOnly: true}
            - {name: users, mountPath: /etc/mq/users, readOnly: true}
      volumes:
        - name: settings
          projected:
            sources:
              - configMap: {name: {{ $name }}}
              - configMap: {name: {{ $name }}-installation, optional: true}
        - name: tls
          secret: {secretName: {{ quote $secrets.tls }}, defaultMode: 0440}
        - name: users
          secret: {secretName: {{ quote $secrets.users }}, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- if kindIs "string" .Values.storage.className }}
        storageClassName: {{ quote .Values.storage.className }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote .Values.storage.size }}
