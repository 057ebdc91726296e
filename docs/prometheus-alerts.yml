# Alert rules for Prometheus; see operate/metrics.md. They assume one scrape job per cluster.
groups:
  - name: millrace-broker
    rules:
      - alert: MillraceNodeDown
        expr: up == 0 and on (job) count by (job) (last_over_time(millrace_bundles[1d]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer scrapes."
      - alert: MillracePartitionsOffline
        expr: max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no working leader. A disk failed, or all their replicas are down."
      - alert: MillraceRecordsLost
        expr: millrace_log_incomplete_partitions > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has lost records of {{ $value }} partitions that have no other replica."
      - alert: MillraceJournalIncomplete
        expr: millrace_log_incomplete_journals > 0
        labels: {severity: critical}
        annotations:
          summary: "The journal of {{ $labels.instance }} was missing or damaged after a crash. Run millrace status on that node."
      - alert: MillraceJournalFailed
        expr: millrace_log_failed_journals > 0
        labels: {severity: warning}
        annotations:
          summary: "The journal of {{ $labels.instance }} has failed, so writes are slower. Run millrace status on that node."
      - alert: MillraceMetadataLost
        expr: millrace_metadata_journal_incomplete > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} may have lost its last changes to topics, users and ACLs. Run millrace status on that node."
      - alert: MillraceSlowDisk
        expr: histogram_quantile(0.99, rate(millrace_log_flush_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is slow, which delays every write with acks=all."
      - alert: MillraceSlowWrites
        expr: >-
          histogram_quantile(0.99, sum by (job, le) (rate(millrace_request_seconds_bucket{request="Produce"}[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 produce latency is above one second."
      - alert: MillraceWritesRejected
        expr: rate(kafka_server_brokertopicmetrics_failedproducerequests_total{topic=""}[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps rejecting writes. kafka_network_requestmetrics_errors_total has the error codes."
      - alert: MillraceRequestMemoryDepleted
        expr: kafka_server_socket_server_metrics_memory_pool_depleted_percent > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Clients of {{ $labels.instance }} are waiting for request memory."
      - alert: MillraceCompactionFailing
        expr: kafka_log_logcleanermanager_uncleanable_partitions_count > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A log on {{ $labels.instance }} cannot be compacted and keeps growing."
      - alert: MillraceTransactionHanging
        expr: millrace_transaction_oldest_open_seconds > 900
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "An open transaction blocks read_committed consumers. Run kafka-transactions find-hanging."
      - alert: MillraceLateTransactions
        expr: kafka_server_replicamanager_partitionswithlatetransactionscount > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A partition on {{ $labels.instance }} has a transaction that no coordinator ends. Run kafka-transactions find-hanging."
      - alert: MillraceGroupFallingBehind
        expr: >-
          sum by (job, consumergroup) (kafka_consumergroup_lag) > 100000
          and sum by (job, consumergroup) (deriv(kafka_consumergroup_lag[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.consumergroup }} cannot keep up."
      - alert: MillraceBackupOld
        expr: max by (job) (millrace_backup_age_seconds) > 3 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The scheduled backup fails or is too slow. Set this threshold to three times backup.interval.ms."
      - alert: MillraceAuditEntriesLost
        expr: increase(millrace_audit_lost_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not write entries to the audit topic."
      - alert: MillraceMetricsFailing
        expr: increase(millrace_metrics_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not read a metric, so other alerts may stay silent."
  - name: millrace-replication
    rules:
      - alert: MillraceNoController
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster does not have exactly one controller. Without a majority of the voters, failed leaders are not replaced."
      - alert: MillraceBelowMinIsr
        expr: sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions reject writes with acks=all, because too few replicas are in sync."
      - alert: MillraceUnderReplicated
        expr: sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions lack an in-sync replica. A node is down or cannot keep up."
      - alert: MillraceUncleanElection
        expr: increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "A replica that was not in sync became leader. Acknowledged records may be lost."
  - name: millrace-pipelines
    rules:
      - alert: MillracePipelineStuck
        expr: max by (job, kind, name) (millrace_pipeline_stuck) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.name }} is stuck or paused. millrace status gives the cause and the fix."
      - alert: MillracePipelineIncomplete
        expr: >-
          min by (job, kind, name) (millrace_pipeline_healthy) == 0
          unless max by (job, kind, name) (millrace_pipeline_stuck) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.name }} runs, but has a problem. millrace status gives the cause and the fix."
      - alert: MillracePipelineStale
        expr: max by (job, kind, name) (millrace_pipeline_freshness_seconds{kind!="queue"}) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.name }} is {{ $value | humanizeDuration }} behind."
      - alert: MillraceSqlUnhealthy
        expr: min by (job, kind, name) (millrace_sql_healthy) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.name }} has stopped, waits for an input or lacks rows."
      - alert: MillraceSlotRetainsWal
        expr: max by (job, connector) (millrace_capture_slot_kept_bytes) > 10 * 2^30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "PostgreSQL retains {{ $value | humanize1024 }}B of WAL for {{ $labels.connector }}, which can fill its disk."
      - alert: MillraceConnectorFailed
        expr: kafka_connect_connector_status{status=~"failed|unassigned"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Connector {{ $labels.connector }} is {{ $labels.status }}. An unassigned one lacks its plugin."
      - alert: MillraceTaskFailing
        expr: millrace_connect_task_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Task {{ $labels.task }} of {{ $labels.connector }} has failed or keeps retrying."
      - alert: MillraceTaskRestarting
        expr: increase(millrace_connect_task_restarts_total[1h]) > 3
        labels: {severity: warning}
        annotations:
          summary: "Task {{ $labels.task }} of {{ $labels.connector }} keeps restarting."
      - alert: MillraceRecordsSkipped
        expr: increase(kafka_connect_task_error_metrics_records_skipped_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Connector {{ $labels.connector }} skips records because of errors.tolerance=all."
      - alert: MillracePluginLeak
        expr: millrace_plugin_loaders_unreclaimed > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "A removed plugin version is still in the memory of {{ $labels.instance }}."
  - name: millrace-queues
    rules:
      - alert: MillraceQueueGrowing
        expr: >-
          max by (job, name) (millrace_pipeline_lag{kind="queue"}) > 10000
          and max by (job, name) (deriv(millrace_pipeline_lag{kind="queue"}[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The workers of queue {{ $labels.name }} are gone or cannot keep up."
      - alert: MillraceDeadLetters
        expr: sum by (job) (increase(millrace_share_dead_letters_total[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Queues have moved records to a dead-letter topic."
      - alert: MillraceDeadLettersBlocked
        expr: sum by (job, group) (millrace_share_pending_dead_letters) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.group }} cannot write to its dead-letter topic."
      - alert: MillraceWaitingRecordsDeleted
        expr: sum by (job) (increase(millrace_share_deleted_waiting_records_total[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "Retention deleted records that were waiting for their delivery. Raise the retention of the topic."
  - name: millrace-tiers
    rules:
      - alert: MillraceUploadsBehind
        expr: >-
          kafka_server_brokertopicmetrics_remotecopylagbytes{topic=""} > 0
          and deriv(kafka_server_brokertopicmetrics_remotecopylagbytes{topic=""}[30m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The uploads of {{ $labels.instance }} fail or cannot keep up, so its disk fills."
      - alert: MillraceUploadsFailing
        expr: increase(kafka_server_brokertopicmetrics_remotecopyerrors_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps failing to upload segments to the object store."
      - alert: MillraceRemoteReadsFailing
        expr: increase(kafka_server_brokertopicmetrics_remotefetcherrors_total[5m]) > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} keeps failing to read from the object store, so consumers of old records wait."
  - name: millrace-mirrors
    rules:
      - alert: MillraceMirrorBehind
        expr: max by (job, mirror) (millrace_mirror_lag_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A failover of mirror {{ $labels.mirror }} would lose {{ $value | humanizeDuration }} of records."
      - alert: MillraceMirrorIncomplete
        expr: max by (job, mirror) (millrace_mirror_findings) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Mirror {{ $labels.mirror }} leaves something out. Run millrace mirror status {{ $labels.mirror }}."
