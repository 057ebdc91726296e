# Three nodes with TLS and authentication on one machine. Run in the directory of an unpacked archive:
#   docker compose up --wait
#   docker compose exec millrace-1 millrace status
# See docs/operate/kubernetes.md.
name: millrace

x-node: &node
  image: millrace
  pull_policy: never
  command: [start, --etc, /var/lib/millrace-etc, --join, "millrace-1:9092,millrace-2:9092,millrace-3:9092"]
  depends_on:
    secure:
      condition: service_completed_successfully
  healthcheck:
    test: [CMD, millrace, cluster, wait, --timeout, "0"]
    interval: 30s
    timeout: 20s
    start_period: 2m
  restart: unless-stopped
  stop_grace_period: 1m

# Containers use the listener SASL_SSL, and clients on the host the listener HOST.
x-environment: &environment
  MILLRACE_LISTENERS: SASL_SSL://0.0.0.0:9092,HOST://0.0.0.0:9093
  MILLRACE_LISTENER_SECURITY_PROTOCOL_MAP: SASL_SSL:SASL_SSL,HOST:SASL_SSL
  MILLRACE_HTTP_LISTEN: 0.0.0.0:8083
  MILLRACE_SQL_LISTEN: 0.0.0.0:6875

services:
  # Creates the certificates, the shared settings and the user admin, once. The first node imports the user.
  # The listeners above replace listen.protocol.
  secure:
    image: millrace
    build: .
    pull_policy: build
    entrypoint: [sh, -c]
    command:
      - >-
        cd /var/lib/millrace-etc
        && { test -e millrace.properties || millrace secure --etc . --host millrace-1 --host millrace-2 --host millrace-3 > /dev/null; }
        && sed -i /^listen.protocol=/d millrace.properties
    volumes: ["data-1:/var/lib/millrace", "etc:/var/lib/millrace-etc"]

  millrace-1:
    <<: *node
    environment:
      <<: *environment
      MILLRACE_ADVERTISED_LISTENERS: SASL_SSL://millrace-1:9092,HOST://localhost:9092
    ports: ["127.0.0.1:9092:9093", "127.0.0.1:8083:8083", "127.0.0.1:6875:6875"]
    volumes: ["data-1:/var/lib/millrace", "etc:/var/lib/millrace-etc:ro"]

  millrace-2:
    <<: *node
    environment:
      <<: *environment
      MILLRACE_ADVERTISED_LISTENERS: SASL_SSL://millrace-2:9092,HOST://localhost:9093
    ports: ["127.0.0.1:9093:9093", "127.0.0.1:8084:8083", "127.0.0.1:6876:6875"]
    volumes: ["data-2:/var/lib/millrace", "etc:/var/lib/millrace-etc:ro"]

  millrace-3:
    <<: *node
    environment:
      <<: *environment
      MILLRACE_ADVERTISED_LISTENERS: SASL_SSL://millrace-3:9092,HOST://localhost:9094
    ports: ["127.0.0.1:9094:9093", "127.0.0.1:8085:8083", "127.0.0.1:6877:6875"]
    volumes: ["data-3:/var/lib/millrace", "etc:/var/lib/millrace-etc:ro"]

volumes:
  etc:
  data-1:
  data-2:
  data-3:
