{{- with $external := include "millrace.external" . | fromYaml }}
# The bootstrap address for Kafka clients outside Kubernetes, and their REST API and SQL.
{{ include "millrace.externalService" (dict "root" $ "name" (include "millrace.name" $) "host" .host) }}
  {{- if gt (len .ports) 1 }}
  sessionAffinity: ClientIP
  {{- end }}
  selector:
    {{- include "millrace.selector" $ | nindent 4 }}
  ports:
    {{- toYaml .ports | nindent 4 }}
{{- range .pods }}
---
# A Kafka client must reach the leader of each partition, also while that pod is not ready.
{{ include "millrace.externalService" (dict "root" $ "name" .name "host" .host) }}
  publishNotReadyAddresses: true
  selector:
    {{- include "millrace.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ .name }}
  ports:
    - {name: kafka, port: 9092, targetPort: 9093{{ if eq $external.type "NodePort" }}, nodePort: {{ .port }}{{ end }}}
{{- end }}
{{- end }}
