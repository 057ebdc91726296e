{{/*
The addresses outside Kubernetes as YAML, or nothing. With --reuse-values, a release of an earlier chart has none of the
defaults of external and networkPolicy, so every one of them may be missing.
*/}}
{{- define "millrace.external" -}}
{{- include "millrace.checkExternal" . }}
{{- $external := .Values.external | default dict }}
{{- if $external.type }}
{{- $name := include "millrace.name" . }}
{{- $first := ternary ($external.firstNodePort | default 30010) 0 (eq $external.type "NodePort") | int }}
type: {{ $external.type }}
host: {{ $external.host | default (printf "%s.%s" $name $external.domain) | quote }}
certificateName: {{ $external.host | default (printf "*.%s" $external.domain) | quote }}
ports:
  - {name: kafka, port: 9092, targetPort: 9093{{ if $first }}, nodePort: {{ $first }}{{ end }}}
  {{- if $external.rest }}
  - {name: rest, port: 8083, targetPort: 8083{{ if $first }}, nodePort: {{ add $first 1 }}{{ end }}}
  {{- end }}
  {{- if $external.sql }}
  - {name: sql, port: 6875, targetPort: {{ include "millrace.sqlPort" . }}{{ if $first }}, nodePort: {{ add $first 2 }}{{ end }}}
  {{- end }}
pods:
  {{- range $index := until (int .Values.replicas) }}
  - name: {{ $name }}-{{ $index }}
    host: {{ $external.host | default (printf "%s-%d.%s" $name $index $external.domain) | quote }}
    port: {{ if $first }}{{ add $first 3 $index }}{{ else }}9092{{ end }}
  {{- end }}
{{- end }}
{{- end -}}

{{/* Refuses values that would have no effect, or could expose a node without TLS and authentication. */}}
{{- define "millrace.checkExternal" -}}
{{- $external := .Values.external | default dict }}
{{- $type := $external.type | default "" }}
{{- $policy := (.Values.networkPolicy | default dict).enabled }}
{{- range $key, $needs := dict "domain" "LoadBalancer" "host" "NodePort" "firstNodePort" "NodePort" }}
{{- if and (get $external $key) (ne $type $needs) }}
{{- fail (printf "external.%s needs external.type=%s; set that, or remove it" $key $needs) }}
{{- end }}
{{- end }}
{{- if not $type }}
{{- range $key, $value := $external }}
{{- if $value }}
{{- fail (printf "external.%s needs external.type; set that to NodePort or LoadBalancer, or remove it" $key) }}
{{- end }}
{{- end }}
{{- else }}
{{- if not .Values.security.enabled }}
{{- fail "external.type would expose nodes without TLS and authentication; set security.enabled=true" }}
{{- end }}
{{- if not (or $external.host $external.domain) }}
{{- fail (printf "external.type=%s needs external.%s, which the nodes advertise to clients" $type (ternary "host" "domain" (eq $type "NodePort"))) }}
{{- end }}
{{- if and $external.sql (not (include "millrace.sqlPort" .)) }}
{{- fail "external.sql needs a sql.listen on all addresses; remove sql.listen from settings" }}
{{- end }}
{{- if and $policy (not $external.sourceRanges) }}
{{- fail "networkPolicy.enabled would block the clients outside Kubernetes; list their networks in external.sourceRanges" }}
{{- end }}
{{- if and $external.sourceRanges (eq $type "NodePort") (not $policy) }}
{{- fail "external.sourceRanges cannot restrict a NodePort by itself; set networkPolicy.enabled=true" }}
{{- end }}
{{- range list "listener.security.protocol.map" "insecure.allow" "cluster.ssl.required" }}
{{- if hasKey ($.Values.settings | default dict) . }}
{{- fail (printf "settings: %s could expose an unsecured node through external.type; remove it" .) }}
{{- end }}
{{- end }}
{{- range .Values.extraEnv }}
{{- if regexMatch "^MILLRACE_((ADVERTISED_|SQL_|HTTP_)?LISTEN(ERS|_PROTOCOL)?|LISTENER_SECURITY_PROTOCOL_MAP|HTTP_ENCRYPT|ALLOW_ANONYMOUS|INSECURE_ALLOW|CLUSTER_SSL_REQUIRED)(_FILE)?$" .name }}
{{- fail (printf "extraEnv: %s would change the listeners that external.type exposes; remove it" .name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The start of an external Service. Takes the root context, the Service's name without its suffix, and its host. */}}
{{- define "millrace.externalService" -}}
{{- $external := .root.Values.external }}
{{- $balanced := eq $external.type "LoadBalancer" }}
{{- $dns := ternary (dict "external-dns.alpha.kubernetes.io/hostname" .host) dict $balanced -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .name }}-external
  labels:
    {{- include "millrace.labels" .root | nindent 4 }}
  annotations:
    {{- merge $dns ($external.annotations | default dict) | toYaml | nindent 4 }}
spec:
  type: {{ $external.type }}
  {{- if $balanced }}
  # Keeps the address of the client, for ACLs, quotas and the NetworkPolicy.
  externalTrafficPolicy: Local
  {{- with $external.sourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  {{- end }}
{{- end -}}
