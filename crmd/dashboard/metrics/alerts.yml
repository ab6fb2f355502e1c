# Prometheus alert rules for the metrics of `systole dashboard`. Scrape every node. Each node
# reports the whole cluster, so the rules aggregate by the labels job and cluster: give each cluster
# a job of its own, or add the target label cluster.
groups:
  - name: systole
    rules:
      - alert: SystoleResourceDown
        expr: max by (job, cluster, resource) (systole_problem{kind=~"resource_down|not_promoted", health="down"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Resource {{ $labels.resource }} is down or has no promoted instance"
          description: "Run `systole explain {{ $labels.resource }}` to see why."
      - alert: SystoleResourceNeedsAdministrator
        expr: max by (job, cluster, resource, kind) (systole_problem{kind=~"resource_blocked|multiple_active"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Resource {{ $labels.resource }} is blocked or runs on several nodes"
          description: "Run `systole explain {{ $labels.resource }}` to see why."
      - alert: SystoleNoQuorum
        expr: ha_cluster_corosync_quorate == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is in a partition without quorum"
          description: "Check the other nodes and the network between them."
      - alert: SystoleNodeUnclean
        expr: max by (job, cluster, node) (systole_problem{kind="node_unclean"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} has not been fenced"
          description: "Its resources cannot be recovered until it is. Run `stonith_admin --history '*'`."
      - alert: SystoleFencingFailed
        expr: max by (job, cluster) (increase(systole_fencing_total{outcome="failed"}[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "A fencing operation failed"
          description: "Run `systole history --since 1h`, and check the fence devices."
      - alert: SystoleDiskError
        expr: max by (job, cluster, node) (systole_problem{kind="disk_error"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} cannot save the configuration"
          description: "Run `systole status` to see the error."
      - alert: SystoleInterlockRefusal
        # A probe ends most refusals within seconds.
        expr: max by (job, cluster, resource, node) (systole_problem{kind="interlock_refusal"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The interlock blocks {{ $labels.resource }}, because it may be running elsewhere"
          description: "Run `systole status` to see the machine and the remedy."
      - alert: SystoleInterlockBypassed
        expr: max by (job, cluster) (increase(systole_interlock_events_total{event="warning"}[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: "A service may be running twice, because the property interlock is set to warn"
          description: "Run `systole claims` and `systole history --since 1h`."
      - alert: SystoleNodeHeld
        expr: max by (job, cluster, node) (systole_problem{kind="node_held"})
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} holds its services"
          description: "Neither the other node nor the witness lets it serve. Run `systole status` there."
      - alert: SystoleWitnessUnusable
        expr: max by (job, cluster, kind) (systole_problem{kind=~"witness_(trouble|no_report|differs|unused|node_count|peer_unheard|clone|uncovered)"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The witness does not protect the cluster against the next failure"
          description: "Run `systole status` to see the cause and the remedy."
      - alert: SystoleWitnessCertificateExpiring
        expr: max by (job, cluster) (systole_problem{kind="witness_expiring"})
        labels: {severity: warning}
        annotations:
          summary: "A certificate for the witness expires within 30 days"
          description: "Run `systole fence add witness HOST` to renew it."
      - alert: SystoleMirrorWritesWait
        expr: max by (job, cluster, resource) (systole_problem{kind="mirror_writes_wait"})
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Writes to mirror {{ $labels.resource }} are held, because it has lost its other copy"
          description: "Run `systole status` to see the command that releases them."
      - alert: SystoleMirrorStalled
        expr: max by (job, cluster, resource) (systole_problem{kind="mirror_stalled"})
        labels: {severity: critical}
        annotations:
          summary: "A disk of mirror {{ $labels.resource }} has stalled"
          description: "Run `systole status` to see the node, and check its storage."
      - alert: SystoleMirrorNeedsAdministrator
        expr: max by (job, cluster, resource) (systole_problem{kind=~"mirror_needs_consent|mirror_split_brain"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Somebody must choose a copy of mirror {{ $labels.resource }}"
          description: "Run `systole status` to see the choices."
      - alert: SystoleMirrorFileSystemErrors
        expr: max by (job, cluster, resource) (systole_problem{kind="mirror_file_system_errors"})
        labels: {severity: critical}
        annotations:
          summary: "The file system of mirror {{ $labels.resource }} has errors"
          description: "Run `systole restart {{ $labels.resource }}` to check and repair it."
      - alert: SystoleMirrorCopiesDiffer
        expr: max by (job, cluster, resource) (systole_problem{kind="mirror_copies_differ"})
        labels: {severity: critical}
        annotations:
          summary: "The copies of mirror {{ $labels.resource }} differ"
          description: "Run `systole status` to see how to overwrite one."
      - alert: SystoleMirrorLowSpace
        expr: max by (job, cluster, resource) (systole_problem{kind="mirror_low_space"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The file system of mirror {{ $labels.resource }} is nearly full"
          description: "Delete files, or enlarge both disks and run `systole mirror grow {{ $labels.resource }}`."
      - alert: SystoleNoRealServer
        expr: max by (job, cluster, resource) (systole_problem{kind="no_real_server"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A director of {{ $labels.resource }} has no working real server"
          description: "Run `systole lvs list` on each director to see why."
      - alert: SystoleNodeOffline
        expr: max by (job, cluster, node) (systole_problem{kind=~"node_offline|node_pending"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} is offline"
          description: "Run `systole history --node {{ $labels.node }}`."
      - alert: SystoleInstancesMissing
        expr: >-
          max by (job, cluster, resource)
          (systole_problem{kind=~"resource_down|not_promoted|instances_missing", health="degraded"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Resource {{ $labels.resource }} has fewer instances than it should"
          description: "Run `systole explain {{ $labels.resource }}` to see why."
      - alert: SystoleNoStandby
        # A resync after a reboot usually ends sooner.
        expr: max by (job, cluster) (systole_problem{kind=~"no_standby|mirror_not_current"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A service in cluster {{ $labels.cluster }} has no current copy of its data that could take over"
          description: "Run `systole status` to see which copy is behind."
      - alert: SystoleStandbyNotReady
        expr: max by (job, cluster) (systole_problem{kind=~"no_failover|standby_not_ready|node_not_ready"})
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A service in cluster {{ $labels.cluster }} would not survive a failover"
          description: "Run `systole status` to see the cause and the repair."
      - alert: SystoleResourceBanned
        expr: max by (job, cluster, resource, node) (systole_problem{kind="threshold_reached"})
        labels: {severity: warning}
        annotations:
          summary: "Resource {{ $labels.resource }} has failed too often on {{ $labels.node }}"
          description: "Fix the cause, then run `crm_resource --cleanup --resource {{ $labels.resource }}`."
      - alert: SystoleFailover
        expr: max by (job, cluster) (increase(systole_failover_seconds_count[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "The cluster recovered a resource after a failure"
          description: "Run `systole history --since 1h`."
      - alert: SystoleFencingUnavailable
        expr: >-
          max by (job, cluster)
          (ha_cluster_pacemaker_stonith_enabled == 0 or systole_problem{kind=~"no_fence_device|node_not_fenceable"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Fencing is disabled, or a node has no working fence device"
          description: "Run `systole check` to see the cause and the repair."
      - alert: SystoleLinkDown
        # A peer that no link reaches is reported as offline or unclean instead.
        expr: systole_corosync_link_up == 0 and ignoring (link) max without (link) (systole_corosync_link_up) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Corosync link {{ $labels.link }} from {{ $labels.instance }} to {{ $labels.peer }} is down"
          description: "Run `corosync-cfgtool -n`, and check that network."
      - alert: SystoleNearMiss
        expr: max by (job, cluster) (increase(systole_near_misses_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Corosync's token was delayed; a longer delay would have caused a fencing"
          description: "Run `systole check` to compare the delay with the limit."
      - alert: SystoleDiskLow
        expr: max by (job, cluster, node) (systole_problem{kind="disk_low"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.node }} is nearly full"
          description: "Run `systole status` to see the folder."
      - alert: SystoleClockOffset
        expr: max by (job, cluster, node) (systole_problem{kind="clock_offset"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.node }} differs from the others"
          description: "Check its time synchronization."
      - alert: SystoleConfigurationConflict
        expr: max by (job, cluster, node) (systole_configuration_conflicts) > 0
        labels: {severity: warning}
        annotations:
          summary: "A configuration change on {{ $labels.node }} was overridden when partitions merged"
          description: "Run `systole status` to find the saved configuration."
      - alert: SystoleMaintenanceForgotten
        expr: max by (job, cluster, node) (systole_problem{kind=~"cluster_maintenance|node_maintenance"})
        for: 8h
        labels: {severity: warning}
        annotations:
          summary: "Maintenance mode has been on for 8 hours"
          description: "The cluster does not recover resources that are in maintenance."
      - alert: SystoleWorkUnfinished
        expr: max by (job, cluster, kind) (systole_problem{kind=~"node_standby|resource_unmanaged|all_resources_stopped"})
        for: 8h
        labels: {severity: warning}
        annotations:
          summary: "A node has been drained, or resources have been unmanaged or stopped, for 8 hours"
          description: "Run `systole status` to see the command that ends that."
      - alert: SystoleDegraded
        # Every problem that has no rule above, also one of a later release.
        expr: >-
          max by (job, cluster, kind) (systole_problem{
          kind!~"resource_(down|blocked|unmanaged)|not_promoted|instances_missing|multiple_active|threshold_reached|all_resources_stopped",
          kind!~"no_(quorum|fence_device|standby|failover|real_server)|fencing_failed|interlock_refusal|cluster_maintenance",
          kind!~"node_(unclean|held|offline|pending|not_ready|not_fenceable|maintenance|standby)|standby_not_ready",
          kind!~"disk_(error|low)|link_down|clock_offset|configuration_conflict",
          kind!~"witness_(trouble|no_report|differs|unused|node_count|peer_unheard|clone|uncovered|expiring)",
          kind!~"mirror_(writes_wait|stalled|needs_consent|split_brain|file_system_errors|copies_differ|low_space|not_current)"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.cluster }} has had the problem {{ $labels.kind }} for 15 minutes"
          description: "Run `systole status` to see the cause and the repair."
      - alert: SystoleClusterUnreachable
        expr: ha_cluster_scrape_success{collector=~"pacemaker|corosync"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The dashboard on {{ $labels.instance }} cannot read from {{ $labels.collector }}"
          description: "Check that Corosync and the cluster services run on that node."
      - alert: SystoleHistoryUnavailable
        expr: systole_history_up == 0 and ignoring (collector) ha_cluster_scrape_success{collector="pacemaker"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The history on {{ $labels.instance }} is not being recorded or cannot be read"
          description: "Run `systole history` on that node to see the error."
