# Prometheus alert rules. They expect the job "waystation"; with several clusters, add a "cluster" label to the targets.
groups:
  - name: waystation
    rules:
      - alert: WaystationNodeDown
        expr: up{job="waystation"} == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} cannot be scraped."}
      # With service discovery, a node that is gone has no "up" series at all.
      - alert: WaystationNodeMissing
        expr: max by (cluster) (max_over_time(waystation_cluster_nodes[1m])) > count by (cluster) (up{job="waystation"})
        for: 3m
        labels: {severity: critical}
        annotations: {summary: "The cluster has more nodes than Prometheus has targets."}
      - alert: WaystationClusterMissing
        expr: absent(up{job="waystation"}) or (count by (cluster) (last_over_time(up{job="waystation"}[1d])) unless count by (cluster) (up{job="waystation"}))
        for: 3m
        labels: {severity: critical}
        annotations: {summary: "Prometheus has no target left in the cluster."}
      - alert: WaystationNodeNotReady
        expr: waystation_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} is not ready; /health/ready gives the reason."}
      - alert: WaystationNoMaster
        expr: max by (cluster, broker_group) (waystation_group_has_master) == 0
        for: 30s
        labels: {severity: critical}
        annotations: {summary: "Broker group {{ $labels.broker_group }} has no master."}
      - alert: WaystationGroupUnavailable
        expr: max by (cluster) (waystation_alarms{kind="GROUP_UNAVAILABLE"}) > 0
        for: 30s
        labels: {severity: critical}
        annotations: {summary: "A master does not serve clients; the console names the group and the cause."}
      - alert: WaystationUnderReplicated
        expr: min by (cluster, broker_group) (waystation_group_replicas - waystation_group_in_sync_replicas) > 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "Broker group {{ $labels.broker_group }} has replicas that are not in sync."}
      - alert: WaystationFrequentElections
        expr: max by (cluster, broker_group) (increase(waystation_elections_total[15m])) > 5
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "Broker group {{ $labels.broker_group }} keeps changing its master."}
      - alert: WaystationSlowSends
        expr: histogram_quantile(0.99, sum by (cluster, broker_group, le) (rate(waystation_send_latency_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "More than 1% of the sends to {{ $labels.broker_group }} take over 500 ms."}
      - alert: WaystationConsumerLag
        expr: max by (cluster, consumer_group) (waystation_consumer_lag_messages) > 100000
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Consumer group {{ $labels.consumer_group }} is {{ $value }} messages behind."}
      - alert: WaystationJmsBacklog
        expr: max by (cluster, type, destination) ((waystation_jms_ready_messages + waystation_jms_held_messages) unless waystation_jms_dead_letter_messages) > 100000
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "JMS {{ $labels.type }} {{ $labels.destination }} holds {{ $value }} messages that are due."}
      - alert: WaystationJmsOldMessage
        expr: max by (cluster, type, destination) (waystation_jms_oldest_message_age_seconds unless waystation_jms_dead_letter_messages) > 3600
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "The oldest message of JMS {{ $labels.type }} {{ $labels.destination }} is {{ $value | humanizeDuration }} old."}
      - alert: WaystationJmsDeadLetters
        expr: max by (cluster, type, destination) (waystation_jms_dead_letter_messages) > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "JMS {{ $labels.type }} {{ $labels.destination }} holds {{ $value }} dead letters."}
      - alert: WaystationJmsUnmeasured
        expr: max by (cluster) (waystation_jms_measured) == 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "No node can read the JMS figures, so the other JMS alerts cannot fire."}
      - alert: WaystationDiskAlmostFull
        expr: max by (cluster, instance) (waystation_disk_used_ratio) > 0.9
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "The data disk of {{ $labels.instance }} is over 90% full."}
      - alert: WaystationFileDescriptors
        expr: process_files_open_files{job="waystation"} / process_files_max_files > 0.8
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} uses over 80% of its file descriptors."}
      # These two cover every alarm that has no rule above, with the severity that docs/reference/alarms.md lists.
      - alert: WaystationCriticalAlarm
        expr: max by (cluster, name) (waystation_alarm_occurrences{severity="critical", name!~"NO_MASTER|GROUP_UNAVAILABLE|NODE_SILENT|DISK"}) > 0
        for: 30s
        labels: {severity: critical, kind: "{{ $labels.name }}"}
        annotations: {summary: "The alarm {{ $labels.name }} is active; the console shows its remedy."}
      - alert: WaystationAlarm
        expr: max by (cluster, name) (waystation_alarm_occurrences{severity=~"error|warning", name!~"BACKLOG|JMS_BACKLOG|JMS_AGE|JMS_DEAD_LETTERS|JMS_MORE"}) > 0
        for: 1m
        labels: {severity: warning, kind: "{{ $labels.name }}"}
        annotations: {summary: "The alarm {{ $labels.name }} is active; the console shows its remedy."}
