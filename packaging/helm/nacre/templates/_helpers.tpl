{{- define "nacre.name" -}}
{{- if contains "nacre" .Release.Name }}{{ .Release.Name | trunc 50 | trimSuffix "-" }}{{ else }}{{ printf "%s-nacre" .Release.Name | trunc 50 | trimSuffix "-" }}{{ end }}
{{- end }}

{{- define "nacre.selector" -}}
app.kubernetes.io/name: nacre
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "nacre.labels" -}}
{{ include "nacre.selector" . }}
app.kubernetes.io/version: {{ include "nacre.tag" . | regexFind "^[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?" | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{- /* Helm reads numbers as floats, and would write 1000000 as 1e+06. */ -}}
{{- define "nacre.text" -}}
{{- if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{- define "nacre.tag" -}}
{{ include "nacre.text" (.Values.image.tag | default .Chart.AppVersion) }}
{{- end }}

{{- define "nacre.keySecret" -}}
{{ .Values.cluster.existingSecret | default (printf "%s-key" (include "nacre.name" .)) }}
{{- end }}

{{- /* The operator's settings, with the chart's defaults for those that neither settings nor extraEnv has. */ -}}
{{- define "nacre.settings" -}}
{{- $all := dict "shutdown-delay" "5s" }}
{{- if or (.Values.mysql).enabled (.Values.postgres).enabled }}
{{- $_ := set $all "backup-dir" "/data/backups" }}
{{- end }}
{{- if or (.Values.backups).size (.Values.backups).existingClaim }}
{{- $_ := set $all "backup-dir" "/backups" }}
{{- end }}
{{- with .Values.ingress }}
{{- if and .enabled .host (not (contains "*" .host)) }}
{{- $_ := set $all "console-url" (printf "%s://%s%s" (empty .tlsSecret | ternary "http" "https") .host (get $.Values.settings "path-prefix")) }}
{{- end }}
{{- if and .enabled .trustedProxies }}
{{- $_ := set $all "trusted-proxies" (join "," .trustedProxies) }}
{{- end }}
{{- end }}
{{- range .Values.extraEnv }}
{{- $_ := unset $all (trimPrefix "NACRE_" .name | lower | replace "_" "-") }}
{{- end }}
{{- range $setting, $value := .Values.settings }}
{{- $_ := set $all $setting (include "nacre.text" $value) }}
{{- end }}
{{- toYaml $all }}
{{- end }}

{{- /* A gRPC client is its TCP connection, which a mesh must not share or balance. Nodes encrypt their own traffic, and must see when a peer is down. */ -}}
{{- define "nacre.meshAnnotations" -}}
config.linkerd.io/opaque-ports: "9848"
config.linkerd.io/skip-inbound-ports: "7848,7849,9849"
config.linkerd.io/skip-outbound-ports: "7848,7849,9849"
traffic.sidecar.istio.io/excludeInboundPorts: "7848,7849,9849"
traffic.sidecar.istio.io/excludeOutboundPorts: "7848,7849,9849"
{{- end }}
