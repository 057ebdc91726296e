{{- /* The secrets are created once. They outlive the release, as the volumes do, which hold the users. */ -}}
{{- $name := include "millrace.name" . }}
{{- if and .Values.security.enabled (not .Values.security.tlsSecret) }}
{{- $tls := lookup "v1" "Secret" .Release.Namespace (printf "%s-tls" $name) }}
{{- $tlsData := $tls.data }}
{{- $caData := (lookup "v1" "Secret" .Release.Namespace (printf "%s-chart-ca" $name)).data }}
{{- $certified := dig "metadata" "annotations" "millrace.io/external-names" "" $tls | splitList "," | compact }}
{{- $wanted := (include "millrace.external" . | fromYaml).certificateName }}
{{- if or (not $tls) (and $wanted (not (has $wanted $certified))) }}
{{- /* A new CA would cut off every client and the running nodes, so only the old one may sign the new name. */}}
{{- if and $tls (ne (get $tlsData "ca.crt") (dig "tls.crt" "" ($caData | default dict))) }}
{{- fail (printf "external: the certificate in secret %s-tls lacks the name %s, and the key of its CA was not kept; set security.tlsSecret to a certificate with that name (docs/operate/kubernetes.md)" $name $wanted) }}
{{- end }}
{{- $ca := dict }}
{{- if $caData }}
{{- $ca = buildCustomCert (get $caData "tls.crt") (get $caData "tls.key") }}
{{- else }}
{{- $ca = genCA "Millrace authority" 3650 }}
{{- $caData = dict "tls.crt" (b64enc $ca.Cert) "tls.key" (b64enc $ca.Key) }}
{{- end }}
{{- $service := printf "%s.%s" $name .Release.Namespace }}
{{- $hosts := list (printf "*.%s" (include "millrace.domain" .)) $name $service (printf "%s.svc" $service) (printf "%s.svc.%s" $service .Values.clusterDomain) "localhost" }}
{{- $addresses := list "127.0.0.1" }}
{{- $certified = append $certified $wanted | compact }}
{{- range $certified }}
{{- if regexMatch "^[0-9.]+$" . }}
{{- $addresses = append $addresses . }}
{{- else }}
{{- $hosts = append $hosts . }}
{{- end }}
{{- end }}
{{- $node := genSignedCert .Values.security.nodeCommonName $addresses $hosts 3650 $ca }}
{{- $tlsData = dict "ca.crt" (get $caData "tls.crt") "tls.crt" (b64enc $node.Cert) "tls.key" (b64enc $node.Key) }}
{{- end }}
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
    millrace.io/external-names: {{ join "," $certified | quote }}
data:
  {{- toYaml $tlsData | nindent 2 }}
{{- with $caData }}
---
# No pod mounts this.
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}-chart-ca
  labels:
    {{- include "millrace.labels" $ | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- toYaml . | nindent 2 }}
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
