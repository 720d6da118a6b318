{{- $name := include "nacre.name" . }}
{{- $replicas := int .Values.replicas }}
{{- $backups := .Values.backups | default dict }}
{{- if and $backups.size $backups.existingClaim }}{{ fail "set either backups.size or backups.existingClaim" }}{{ end }}
{{- range list "data-dir" "http-addr" "grpc-addr" "peer-addr" "raft-addr" "gossip-addr" "mode" "members" "cluster-size" "node-name" }}
{{- if hasKey $.Values.settings . }}
{{- fail (printf "remove settings.%s: the chart sets it" .) }}
{{- end }}
{{- end }}
{{- $current := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $before := int (dig "spec" "replicas" 0 $current) }}
{{- $needsQuorum := not (or .Values.mysql.enabled (.Values.postgres).enabled) }}
{{- if and $needsQuorum (le (mul 2 $replicas) $before) (ne (int .Values.cluster.shrunkTo) $replicas) }}
{{- fail (printf "%d of %d pods have no quorum: scale down in smaller steps, or remove the other members with \"nacre cluster remove\" and set cluster.shrunkTo=%d" $replicas $before $replicas) }}
{{- end }}
{{- /*
Kubernetes stops the pod with the highest number even if another one is down: kubernetes/kubernetes#96218.
An update that is under way may be corrected, because the pod that it has broken is replaced first.
*/}}
{{- $pod := include "nacre.pod" . }}
{{- $ready := int (dig "status" "readyReplicas" 0 $current) }}
{{- $hasNoSpare := and (lt $ready $before) (eq $ready (int (add1 (div $before 2)))) }}
{{- $restartsPods := ne (sha256sum $pod) (dig "metadata" "annotations" "checksum/pod" "" $current) }}
{{- $isUnderWay := ne (dig "status" "currentRevision" "" $current) (dig "status" "updateRevision" "" $current) }}
{{- $isForced := eq (int .Values.cluster.forceRevision) .Release.Revision }}
{{- if and $needsQuorum $hasNoSpare $restartsPods (not $isUnderWay) (not $isForced) }}
{{- fail (printf "only %d of %d pods are ready, so writes would pause while another one restarts: repair the cluster first, or set cluster.forceRevision=%d if this update is the repair" $ready $before .Release.Revision) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "nacre.labels" . | nindent 4 }}
  annotations:
    checksum/pod: {{ sha256sum $pod | quote }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  podManagementPolicy: Parallel # nodes are ready only after they have found each other
  selector:
    matchLabels: {{- include "nacre.selector" . | nindent 6 }}
  template: {{- $pod }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.persistence.size }}}
    {{- if $backups.size }}
    - metadata:
        name: backups
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $backups.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: {storage: {{ $backups.size }}}
    {{- end }}

{{- define "nacre.pod" }}
{{- $name := include "nacre.name" . }}
{{- $replicas := int .Values.replicas }}
{{- $backups := .Values.backups | default dict }}
{{- $volumes := .Values.extraVolumes | default list }}
{{- with $backups.existingClaim }}
{{- $volumes = append $volumes (dict "name" "backups" "persistentVolumeClaim" (dict "claimName" .)) }}
{{- end }}
    metadata:
      labels: {{- merge (include "nacre.labels" . | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      annotations: {{- merge (dict) (.Values.podAnnotations | default dict) (include "nacre.meshAnnotations" . | fromYaml) | toYaml | nindent 8 }}
    spec:
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- /* The default user is not in values.yaml, where Helm would merge it into the operator's value. */}}
      {{- $user := .Values.podSecurityContext | default (dict "runAsUser" 65532 "runAsGroup" 65532 "fsGroup" 65532) }}
      {{- $base := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
      securityContext: {{- mergeOverwrite $base $user | toYaml | nindent 8 }}
      containers:
        - name: nacre
          image: "{{ .Values.image.repository }}:{{ include "nacre.tag" . }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [serve]
          env:
            - {name: NACRE_NACOS_ENV, value: "off"}
            - {name: NACRE_DATA_DIR, value: /data}
            - {name: NACRE_HTTP_ADDR, value: "0.0.0.0:8848"}
            - {name: NACRE_MODE, value: cluster}
            # The short name resolves in the namespace that the manifests are applied to.
            - {name: NACRE_MEMBERS, value: "{{ $name }}-nodes:8848"}
            # The same from three pods on, so that scaling restarts no pod.
            - {name: NACRE_CLUSTER_SIZE, value: {{ min $replicas 3 | quote }}}
            - name: NACRE_NODE_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            {{- if not (hasKey .Values.settings "advertise-addr") }}
            - name: NACRE_ADVERTISE_ADDR
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            {{- end }}
            - name: NACRE_CLUSTER_KEY
              valueFrom: {secretKeyRef: {name: {{ include "nacre.keySecret" . }}, key: key}}
            {{- with .Values.admin.existingSecret }}
            - name: NACRE_ADMIN_PASSWORD
              valueFrom: {secretKeyRef: {name: {{ . }}, key: password}}
            {{- end }}
            {{- if .Values.mysql.enabled }}
            - {name: NACRE_STORAGE, value: mysql}
            - name: NACRE_MYSQL_DSN
              valueFrom: {secretKeyRef: {name: {{ required "mysql.existingSecret names the Secret with the data source under the name dsn" .Values.mysql.existingSecret }}, key: dsn}}
            {{- end }}
            {{- if (.Values.postgres).enabled }}
            {{- if .Values.mysql.enabled }}{{ fail "set either mysql.enabled or postgres.enabled" }}{{ end }}
            - {name: NACRE_STORAGE, value: postgres}
            - name: NACRE_POSTGRES_URL
              valueFrom: {secretKeyRef: {name: {{ required "postgres.existingSecret names the Secret with the URL of the database" .Values.postgres.existingSecret }}, key: {{ .Values.postgres.secretKey | default "url" | quote }}}}
            {{- end }}
            {{- range $setting, $value := include "nacre.settings" . | fromYaml }}
            - {name: NACRE_{{ $setting | upper | replace "-" "_" }}, value: {{ include "nacre.text" $value | quote }}}
            {{- end }}
            {{- if not (contains "XDG_CONFIG_HOME" (toJson .Values.extraEnv)) }}
            # "nacre login" keeps its token in the pod's memory, because the root file system is read-only.
            - {name: XDG_CONFIG_HOME, value: /dev/shm}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.extraEnvFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - {name: http, containerPort: 8848}
            - {name: grpc, containerPort: 9848}
            - {name: raft, containerPort: 7848}
            - {name: gossip, containerPort: 7849}
            - {name: gossip-udp, containerPort: 7849, protocol: UDP}
            - {name: peer, containerPort: 9849}
          # A first start on a large database can take long, so liveness counts only after it.
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          # Pods stay in the Service without a quorum or database. Rolling updates wait until a node has caught up and votes.
          readinessProbe:
            httpGet:
              path: /readyz?for=reads
              port: http
            # A pod that enters maintenance must leave the Service within its shutdown-delay.
            periodSeconds: 2
            failureThreshold: 2
            timeoutSeconds: 5
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            {{- if or $backups.size $backups.existingClaim }}
            - {name: backups, mountPath: /backups}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      {{- with $volumes }}
      volumes: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      {{- $ownPods := dict "matchLabels" (include "nacre.selector" $ | fromYaml) }}
      topologySpreadConstraints:
        {{- range . }}
        - {{ set (deepCopy .) "labelSelector" (.labelSelector | default $ownPods) | toJson }}
        {{- end }}
      {{- end }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "nacre.selector" . | nindent 20 }}
        {{- end }}
{{- end }}
