{{- with .Values.prometheusRule }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "nacre.name" $ }}
  labels: {{- merge (include "nacre.labels" $ | fromYaml) (.labels | default dict) | toYaml | nindent 4 }}
spec: {{- $.Files.Get "files/alerts.yml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- end }}
