{{/* Short enough for the suffixes of the pods and of the revision label. */}}
{{- define "millrace.name" -}}
{{- ternary .Release.Name (printf "%s-millrace" .Release.Name) (contains "millrace" .Release.Name) | trunc 50 | trimSuffix "-" -}}
{{- end -}}

{{- define "millrace.selector" -}}
app.kubernetes.io/name: millrace
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "millrace.labels" -}}
{{ include "millrace.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* The DNS domain of the pods. */}}
{{- define "millrace.domain" -}}
{{ include "millrace.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* The first three pods, whatever the number of replicas, so that scaling restarts no pod. */}}
{{- define "millrace.seeds" -}}
{{- range $index := until 3 -}}
{{ if $index }},{{ end }}{{ include "millrace.name" $ }}-{{ $index }}.{{ include "millrace.domain" $ }}:9092
{{- end -}}
{{- end -}}

{{/* The port on which a pod serves SQL to other pods, or nothing. An unsecured node serves it on loopback only. */}}
{{- define "millrace.sqlPort" -}}
{{- $listen := dig "sql.listen" "0.0.0.0:6875" (.Values.settings | default dict) | toString -}}
{{- if and .Values.security.enabled (regexMatch `^(0\.0\.0\.0|\[::\])?:[1-9][0-9]*$` $listen) -}}
{{- regexFind "[0-9]+$" $listen -}}
{{- end -}}
{{- end -}}

{{- define "millrace.properties" -}}
{{- $own := list "listen" "listeners" "advertised.listen" "advertised.listeners" "cluster.listen" "cluster.join" "http.listen" "node.id" "broker.rack" "allow.anonymous" "listen.protocol" "http.encrypt" "ssl.certificate" "ssl.key" "cluster.ssl.ca" "cluster.ssl.names" "users.directory" -}}
{{- $settings := dict -}}
{{- if .Values.security.enabled -}}
{{- $_ := set $settings "super.users" "User:admin" -}}
{{- $_ := set $settings "sql.listen" "0.0.0.0:6875" -}}
{{- end -}}
{{- range $key, $value := .Values.settings -}}
{{- if has $key $own -}}
{{- fail (printf "settings: %s is set by the chart; remove it" $key) -}}
{{- end -}}
{{- if or (kindIs "map" $value) (kindIs "slice" $value) -}}
{{- fail (printf "settings: %s is not a single value; with --set, escape the dots in a name, as in settings.log\\.retention\\.hours=72" $key) -}}
{{- end -}}
{{- $_ := set $settings $key $value -}}
{{- end -}}
{{- range $key, $value := $settings }}
{{- /* toJson, because Helm would print a large number with an exponent. */}}
{{ $key }}={{ if kindIs "string" $value }}{{ $value | replace "\\" "\\\\" | replace "\n" "\\n" }}{{ else }}{{ toJson $value }}{{ end }}
{{- end }}
{{- end -}}
