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
# The bootstrap address for Kafka clients, and the REST API.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "millrace.name" . }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
spec:
  # Console sessions and REST proxy consumers exist on one node only.
  sessionAffinity: ClientIP
  selector:
    {{- include "millrace.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    - {name: rest, port: 8083}
