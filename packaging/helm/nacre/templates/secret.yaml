{{- if not .Values.cluster.existingSecret }}
{{- $name := include "nacre.keySecret" . }}
{{- $old := lookup "v1" "Secret" .Release.Namespace $name }}
{{- /* Listing Secrets returns nothing at all only if Helm doesn't ask the cluster. The key may exist then, and a new one would split the nodes. */}}
{{- if not (or $old (lookup "v1" "Secret" .Release.Namespace "")) }}
{{- fail (printf "Helm can't read the cluster key in this run, as with \"helm template\" or GitOps tools: set cluster.existingSecret, to %s if that Secret exists; see docs/kubernetes.md#pipelines-and-gitops" $name) }}
{{- end }}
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
