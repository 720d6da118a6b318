{{- if not .Values.cluster.existingSecret }}
{{- $name := include "nacre.keySecret" . }}
{{- $old := lookup "v1" "Secret" .Release.Namespace $name }}
# "helm template" generates another key each time. In a pipeline, set cluster.existingSecret: see docs/kubernetes.md#pipelines-and-gitops
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "nacre.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  key: {{ if $old }}{{ index $old.data "key" }}{{ else }}{{ randAlphaNum 43 | b64enc }}{{ end }}
{{- end }}
