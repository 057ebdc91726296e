# Gives each pod its DNS name. The pods must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "millrace.name" . }}-nodes
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "millrace.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    - {name: cluster, port: 9094}
    - {name: rest, port: 8083}
---
# The bootstrap address for Kafka clients, the REST API and SQL.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "millrace.name" . }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
spec:
  # Console sessions, REST proxy consumers and the SQL statements that a client may cancel exist on one node only.
  sessionAffinity: ClientIP
  selector:
    {{- include "millrace.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    - {name: rest, port: 8083}
    {{- with include "millrace.sqlPort" . }}
    - {name: sql, port: 6875, targetPort: {{ . }}}
    {{- end }}
