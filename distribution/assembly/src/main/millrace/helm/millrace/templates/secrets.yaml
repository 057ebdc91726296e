{{- /* Both secrets are created once. They outlive the release, as the volumes do, which hold the users. */ -}}
{{- $name := include "millrace.name" . }}
{{- if and .Values.security.enabled (not .Values.security.tlsSecret) }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}-tls
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- with (lookup "v1" "Secret" .Release.Namespace (printf "%s-tls" $name)).data }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  {{- $service := printf "%s.%s" $name .Release.Namespace }}
  {{- $hosts := list (printf "*.%s" (include "millrace.domain" .)) $name $service (printf "%s.svc" $service) (printf "%s.svc.%s" $service .Values.clusterDomain) "localhost" }}
  {{- $ca := genCA "Millrace authority" 3650 }}
  {{- $node := genSignedCert .Values.security.nodeCommonName (list "127.0.0.1") $hosts 3650 $ca }}
  ca.crt: {{ $ca.Cert | b64enc }}
  tls.crt: {{ $node.Cert | b64enc }}
  tls.key: {{ $node.Key | b64enc }}
  {{- end }}
{{- end }}
{{- if and .Values.security.enabled (not .Values.security.usersSecret) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-users
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- with (lookup "v1" "Secret" .Release.Namespace (printf "%s-users" $name)).data }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  admin: {{ randAlphaNum 24 | b64enc | quote }}
  {{- end }}
{{- end }}
