# See docs/operate/kubernetes.md.

# At least 3. Decommission a node before you lower this number.
replicas: 3

# Build the image from the Dockerfile in the archive, and push it to your registry.
image:
  repository: millrace
  tag: latest
  pullPolicy: IfNotPresent
  pullSecrets: []

# Node settings, such as log.retention.hours: 72. They are written into millrace.properties.
settings: {}
# JVM options. Leave at least half of the memory to the page cache.
javaOptions: -Xmx1g
# Further environment variables and mounts, in Kubernetes' own format.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

security:
  # false turns off TLS and authentication. Every pod that can reach a node can then run code on it.
  enabled: true
  # A secret with tls.crt, tls.key and ca.crt. If empty, the chart creates a CA and a certificate.
  tlsSecret: ""
  # The common name of that certificate. Any certificate from the CA with this name counts as a node's.
  nodeCommonName: Millrace node
  # A secret with one key per user, whose value is the password. It must contain admin.
  # If empty, the chart creates admin with a random password.
  usersSecret: ""

# Access from outside Kubernetes. It needs security.enabled.
external:
  # NodePort or LoadBalancer; empty for none.
  type: ""
  # For LoadBalancer: clients connect to NAME.DOMAIN, and to POD.DOMAIN for each pod.
  domain: ""
  # For NodePort: a name or IPv4 address at which clients reach the machines.
  host: ""
  # For NodePort: Kafka's bootstrap port, by default 30010. REST, SQL and then one port per pod follow it.
  firstNodePort: null
  # Whether the REST API with the console, and SQL, are served too.
  rest: false
  sql: false
  # The networks that may connect, such as 203.0.113.0/24; empty for all. With NodePort, this needs networkPolicy,
  # and must include the machines, whose addresses replace those of the clients.
  sourceRanges: []
  # For each external Service.
  annotations: {}

networkPolicy:
  # Admits only the nodes to the cluster port, and only the following to the others. Outgoing connections stay open.
  enabled: false
  # The peers that may use Kafka, REST and SQL, in Kubernetes' own format; empty for the pods of this namespace.
  clients: []
  # Further ingress rules, such as one for Prometheus.
  extraIngress: []

storage:
  size: 20Gi
  # Empty for the default storage class.
  className: ""

resources:
  requests:
    cpu: "1"
    memory: 2Gi
  limits:
    memory: 2Gi

zones:
  # The node label that gives the zone. The pod's label of the same name becomes broker.rack.
  label: topology.kubernetes.io/zone
  # DoNotSchedule keeps a pod pending rather than spread the pods unevenly.
  whenUnsatisfiable: ScheduleAnyway

# How long a pod that is being deleted waits for its stop to become safe.
safeStopSeconds: 120

clusterDomain: cluster.local
podAnnotations: {}
nodeSelector: {}
tolerations: []
