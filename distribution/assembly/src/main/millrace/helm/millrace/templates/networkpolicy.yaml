{{- $policy := .Values.networkPolicy | default dict }}
{{- if $policy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "millrace.name" . }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "millrace.selector" . | nindent 6 }}
  # Connectors, mirrors and backups connect to addresses that the chart cannot know.
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "millrace.selector" . | nindent 14 }}
    - from: {{ $policy.clients | default (list (dict "podSelector" dict)) | toJson }}
      ports:
        - port: 9092
        - port: 8083
        {{- with include "millrace.sqlPort" . }}
        - port: {{ . }}
        {{- end }}
    {{- with include "millrace.external" . | fromYaml }}
    - from:
        {{- range $.Values.external.sourceRanges }}
        - ipBlock: {cidr: {{ quote . }}}
        {{- end }}
      ports:
        {{- range .ports }}
        - port: {{ .targetPort }}
        {{- end }}
    {{- end }}
    {{- with $policy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- else if or $policy.clients $policy.extraIngress }}
{{- fail "networkPolicy.clients and networkPolicy.extraIngress need networkPolicy.enabled=true; set that, or remove them" }}
{{- end }}
