apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "millrace.name" . }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
data:
  millrace.properties: {{ printf "%s\n" (include "millrace.properties" . | trim) | quote }}
  {{- range (include "millrace.external" . | fromYaml).pods }}
  {{ .name }}.listeners: SASL_SSL://{{ .name }}.{{ include "millrace.domain" $ }}:9092,EXTERNAL://{{ .host }}:{{ .port }}
  {{- end }}
