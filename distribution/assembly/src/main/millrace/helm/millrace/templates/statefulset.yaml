{{- $name := include "millrace.name" . }}
{{- $secured := .Values.security.enabled }}
{{- $external := include "millrace.external" . | fromYaml }}
{{- $scheme := ternary "HTTPS" "HTTP" $secured }}
{{- /* A decommissioned node refuses to start, so a pod that is ready may still have the only copy of some records. */}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 | int }}
{{- range $index := untilStep (int .Values.replicas) $running 1 }}
{{- $pod := printf "%s-%d" $name $index }}
{{- range lookup "v1" "Pod" $.Release.Namespace $pod | dig "status" "conditions" list }}
{{- if and (eq .type "Ready") (eq .status "True") }}
{{- fail (printf "replicas=%d would remove pod %s, which is still in the cluster; run 'millrace cluster decommission' for its node first (docs/operate/kubernetes.md)" (int $.Values.replicas) $pod) }}
{{- end }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # No pod becomes ready alone, so they must start together. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      {{- include "millrace.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "millrace.labels" . | nindent 8 }}
      annotations:
        checksum/settings: {{ include "millrace.properties" . | sha256sum | quote }}
        {{- with $external.pods }}
        # The addresses of all pods follow from that of the first, so scaling restarts no pod.
        checksum/external: {{ first . | toJson | sha256sum | quote }}
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add .Values.safeStopSeconds 60 }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: {{ .Values.zones.label }}
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.zones.whenUnsatisfiable }}
          labelSelector:
            matchLabels:
              {{- include "millrace.selector" . | nindent 14 }}
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.zones.whenUnsatisfiable }}
          labelSelector:
            matchLabels:
              {{- include "millrace.selector" . | nindent 14 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: millrace
          image: {{ printf "%s:%s" .Values.image.repository (toString .Values.image.tag) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [millrace, start, --etc, /run/millrace/etc, --join, {{ include "millrace.seeds" . | quote }}]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # Kubernetes 1.35 copies the zone from the machine to the pod. Without the label, the node has no rack.
            - name: MILLRACE_BROKER_RACK
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['{{ .Values.zones.label }}']
            - {name: MILLRACE_DATA, value: /var/lib/millrace}
            - {name: MILLRACE_OPTS, value: {{ .Values.javaOptions | quote }}}
            {{- if $external }}
            - {name: MILLRACE_LISTENERS, value: "SASL_SSL://0.0.0.0:9092,EXTERNAL://0.0.0.0:9093"}
            - {name: MILLRACE_LISTENER_SECURITY_PROTOCOL_MAP, value: "SASL_SSL:SASL_SSL,EXTERNAL:SASL_SSL"}
            - {name: MILLRACE_ADVERTISED_LISTENERS_FILE, value: "/run/millrace/etc/$(POD_NAME).listeners"}
            {{- else }}
            - {name: MILLRACE_LISTEN, value: "0.0.0.0:9092"}
            - {name: MILLRACE_ADVERTISED_LISTEN, value: "$(POD_NAME).{{ include "millrace.domain" . }}:9092"}
            {{- if $secured }}
            - {name: MILLRACE_LISTEN_PROTOCOL, value: SASL_SSL}
            {{- end }}
            {{- end }}
            - {name: MILLRACE_CLUSTER_LISTEN, value: "0.0.0.0:9094"}
            - {name: MILLRACE_HTTP_LISTEN, value: "0.0.0.0:8083"}
            {{- if $secured }}
            - {name: MILLRACE_HTTP_ENCRYPT, value: "true"}
            - {name: MILLRACE_SSL_CERTIFICATE, value: /run/millrace/tls/tls.crt}
            - {name: MILLRACE_SSL_KEY, value: /run/millrace/tls/tls.key}
            - {name: MILLRACE_CLUSTER_SSL_CA, value: /run/millrace/tls/ca.crt}
            - {name: MILLRACE_CLUSTER_SSL_NAMES, value: {{ .Values.security.nodeCommonName | quote }}}
            - {name: MILLRACE_USERS_DIRECTORY, value: /run/millrace/users}
            # For commands that are run with kubectl exec.
            - {name: MILLRACE_USER, value: admin}
            - {name: MILLRACE_CA, value: /run/millrace/tls/ca.crt}
            {{- else }}
            - {name: MILLRACE_ALLOW_ANONYMOUS, value: "true"}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: cluster, containerPort: 9094}
            - {name: rest, containerPort: 8083}
            {{- with include "millrace.sqlPort" . }}
            - {name: sql, containerPort: {{ . }}}
            {{- end }}
            {{- if $external }}
            - {name: external, containerPort: 9093}
            {{- end }}
          # A node is live while it recovers its logs or waits for the others, so no probe has to allow time for that.
          startupProbe:
            httpGet: {path: /health/live, port: rest, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /health/live, port: rest, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Three failures outlast the election of a new controller.
          readinessProbe:
            httpGet: {path: /health/ready, port: rest, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            preStop:
              exec:
                command: [millrace, cluster, wait, --timeout, "{{ .Values.safeStopSeconds }}s"]
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/millrace}
            - {name: settings, mountPath: /run/millrace/etc, readOnly: true}
            {{- if $secured }}
            - {name: tls, mountPath: /run/millrace/tls, readOnly: true}
            - {name: users, mountPath: /run/millrace/users, readOnly: true}
            {{- end }}
            - {name: tmp, mountPath: /tmp}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: settings
          configMap:
            name: {{ $name }}
        {{- if $secured }}
        - name: tls
          secret:
            secretName: {{ .Values.security.tlsSecret | default (printf "%s-tls" $name) }}
            defaultMode: 288 # 0440
        - name: users
          secret:
            secretName: {{ .Values.security.usersSecret | default (printf "%s-users" $name) }}
            defaultMode: 288 # 0440
        {{- end }}
        - name: tmp
          emptyDir: {}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
