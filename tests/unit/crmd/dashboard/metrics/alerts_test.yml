# For `promtool test rules`. The tests query ALERTS, so that they check which alerts fire, and that
# no others do, without repeating their texts.
rule_files:
  - ../../../../../crmd/dashboard/metrics/alerts.yml
evaluation_interval: 1m
tests:
  - name: a healthy cluster, a short outage and an old fencing failure raise nothing
    interval: 1m
    input_series:
      - {series: 'ha_cluster_corosync_quorate{instance="a"}', values: 1x20}
      - {series: 'ha_cluster_pacemaker_stonith_enabled{instance="a"}', values: 1x20}
      - {series: 'ha_cluster_scrape_success{instance="a", collector="pacemaker"}', values: 1x20}
      - {series: 'systole_history_up{instance="a"}', values: 1x20}
      - {series: 'systole_configuration_conflicts{instance="a", node="a"}', values: 0x20}
      - {series: 'systole_corosync_link_up{instance="a", peer="b", link="0"}', values: 1x20}
      - {series: 'systole_failover_seconds_count{instance="a"}', values: 2x20}
      - {series: 'systole_fencing_total{instance="a", outcome="failed"}', values: 3x9 0x10}
      - {series: 'systole_problem{instance="a", kind="resource_down", health="down", resource="web"}', values: _ 1 stale}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[20m])', eval_time: 20m, exp_samples: []}

  - name: each problem raises one alert, however many nodes report it
    interval: 1m
    input_series:
      - {series: 'systole_problem{instance="a", kind="resource_down", health="down", resource="web"}', values: 1x500}
      - {series: 'systole_problem{instance="b", kind="resource_down", health="down", resource="web"}', values: 1x500}
      - {series: 'systole_problem{instance="a", kind="instances_missing", health="degraded", resource="ping"}', values: 1x500}
      - {series: 'systole_problem{instance="a", kind="resource_blocked", resource="db"}', values: 1x500}
      - {series: 'systole_problem{instance="a", kind="threshold_reached", resource="db", node="a"}', values: 1x500}
      - {series: 'systole_problem{instance="a", kind="node_unclean", node="c"}', values: 1x500}
      - {series: 'systole_problem{instance="a", kind="node_offline", node="d"}', values: 1x500}
      - {series: 'systole_problem{instance="a", kind="disk_error", node="b"}', values: 1x500}
      - {series: 'systole_problem{instance="a", kind="node_maintenance", node="b"}', values: 1x500}
      - {series: 'systole_configuration_conflicts{instance="a", node="b"}', values: 1x500}
      - {series: 'ha_cluster_pacemaker_stonith_enabled{instance="a"}', values: 0x500}
    promql_expr_test:
      - expr: count by (alertname, resource, node) (ALERTS{alertstate="firing"})
        eval_time: 490m
        exp_samples:
          - {labels: '{alertname="SystoleResourceDown", resource="web"}', value: 1}
          - {labels: '{alertname="SystoleInstancesMissing", resource="ping"}', value: 1}
          - {labels: '{alertname="SystoleResourceNeedsAdministrator", resource="db"}', value: 1}
          - {labels: '{alertname="SystoleResourceBanned", resource="db", node="a"}', value: 1}
          - {labels: '{alertname="SystoleNodeUnclean", node="c"}', value: 1}
          - {labels: '{alertname="SystoleNodeOffline", node="d"}', value: 1}
          - {labels: '{alertname="SystoleDiskError", node="b"}', value: 1}
          - {labels: '{alertname="SystoleMaintenanceForgotten", node="b"}', value: 1}
          - {labels: '{alertname="SystoleConfigurationConflict", node="b"}', value: 1}
          - {labels: '{alertname="SystoleFencingUnavailable"}', value: 1}
    alert_rule_test:
      - alertname: SystoleResourceDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, resource: web}
            exp_annotations:
              summary: Resource web is down or has no promoted instance
              description: Run `systole explain web` to see why.

  - name: a failed fencing and a failover raise alerts that end by themselves
    interval: 1m
    input_series:
      - {series: 'systole_fencing_total{instance="a", outcome="failed"}', values: 0 0 1x30}
      - {series: 'systole_failover_seconds_count{instance="a"}', values: 0 0 1x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="SystoleFencingFailed"}', value: 1}
          - {labels: '{alertname="SystoleFailover"}', value: 1}
      - {expr: ALERTS, eval_time: 30m, exp_samples: []}

  - name: a dead peer is no link failure, and a stopped cluster is no history failure
    interval: 1m
    input_series:
      - {series: 'systole_corosync_link_up{instance="a", peer="b", link="0"}', values: 1x20}
      - {series: 'systole_corosync_link_up{instance="a", peer="b", link="1"}', values: 0x20}
      - {series: 'systole_corosync_link_up{instance="a", peer="c", link="0"}', values: 0x20}
      - {series: 'systole_corosync_link_up{instance="a", peer="c", link="1"}', values: 0x20}
      - {series: 'ha_cluster_corosync_quorate{instance="a"}', values: 0x20}
      - {series: 'ha_cluster_scrape_success{instance="a", collector="pacemaker"}', values: 1x20}
      - {series: 'systole_history_up{instance="a"}', values: 0x20}
      - {series: 'ha_cluster_scrape_success{instance="b", collector="pacemaker"}', values: 0x20}
      - {series: 'systole_history_up{instance="b"}', values: 0x20}
    promql_expr_test:
      - expr: count by (alertname, instance, peer, link) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="SystoleLinkDown", instance="a", peer="b", link="1"}', value: 1}
          - {labels: '{alertname="SystoleNoQuorum", instance="a"}', value: 1}
          - {labels: '{alertname="SystoleHistoryUnavailable", instance="a"}', value: 1}
          - {labels: '{alertname="SystoleClusterUnreachable", instance="b"}', value: 1}

  - name: a lasting refusal and a bypass of the interlock raise alerts, and a short refusal does not
    interval: 1m
    input_series:
      - {series: 'systole_problem{instance="a", kind="interlock_refusal", resource="db", node="b"}', values: 1x10}
      - {series: 'systole_problem{instance="a", kind="interlock_refusal", resource="web", node="b"}', values: _x10 1}
      - {series: 'systole_interlock_events_total{instance="a", event="warning"}', values: 0x5 1x5}
    promql_expr_test:
      - expr: count by (alertname, resource) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SystoleInterlockRefusal", resource="db"}', value: 1}
          - {labels: '{alertname="SystoleInterlockBypassed"}', value: 1}

  - name: each problem of a mirror or a director raises one alert, and a short wait raises none
    interval: 1m
    input_series:
      - {series: 'systole_problem{instance="a", kind="mirror_writes_wait", resource="db"}', values: 1x10}
      - {series: 'systole_problem{instance="a", kind="mirror_stalled", resource="db"}', values: 1x10}
      - {series: 'systole_problem{instance="a", kind="mirror_needs_consent", resource="db"}', values: 1x10}
      - {series: 'systole_problem{instance="a", kind="mirror_split_brain", resource="db"}', values: 1x10}
      - {series: 'systole_problem{instance="a", kind="mirror_low_space", resource="db"}', values: 1x10}
      - {series: 'systole_problem{instance="a", kind="mirror_file_system_errors", resource="db"}', values: 1x10}
      - {series: 'systole_problem{instance="a", kind="mirror_copies_differ", resource="db"}', values: 1x10}
      - {series: 'systole_problem{instance="a", kind="no_real_server", resource="db"}', values: 1x10}
      - {series: 'systole_problem{instance="b", kind="mirror_stalled", resource="db"}', values: 1x10}
      - {series: 'systole_problem{instance="a", kind="mirror_writes_wait", resource="quick"}', values: _x10 1}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SystoleMirrorWritesWait"}', value: 1}
          - {labels: '{alertname="SystoleMirrorStalled"}', value: 1}
          - {labels: '{alertname="SystoleMirrorNeedsAdministrator"}', value: 1}
          - {labels: '{alertname="SystoleMirrorFileSystemErrors"}', value: 1}
          - {labels: '{alertname="SystoleMirrorCopiesDiffer"}', value: 1}
          - {labels: '{alertname="SystoleMirrorLowSpace"}', value: 1}
          - {labels: '{alertname="SystoleNoRealServer"}', value: 1}
  - name: a copy that stays behind raises a warning, and a short resync does not
    interval: 1m
    input_series:
      - {series: 'systole_problem{instance="a", cluster="slow", kind="mirror_not_current", node="b"}', values: 1x20}
      - {series: 'systole_problem{instance="a", cluster="quick", kind="mirror_not_current", node="b"}', values: _x15 1x5}
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SystoleNoStandby", cluster="slow"}', value: 1}

  - name: a near miss, a low disk and a wrong clock raise warnings
    interval: 1m
    input_series:
      - {series: 'systole_near_misses_total{instance="a"}', values: 0x5 1x20}
      - {series: 'systole_problem{instance="a", kind="disk_low", node="b"}', values: 1x20}
      - {series: 'systole_problem{instance="a", kind="clock_offset", node="b"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SystoleNearMiss"}', value: 1}
          - {labels: '{alertname="SystoleDiskLow"}', value: 1}
          - {labels: '{alertname="SystoleClockOffset"}', value: 1}

  - name: the problems of a witness raise alerts, and its short restart does not
    interval: 1m
    input_series:
      - {series: 'systole_problem{instance="a", cluster="bad", kind="witness_trouble", node="b"}', values: 1x10}
      - {series: 'systole_problem{instance="a", cluster="bad", kind="node_held", node="b"}', values: 1x10}
      - {series: 'systole_problem{instance="a", cluster="bad", kind="witness_expiring"}', values: 1x10}
      - {series: 'systole_problem{instance="a", cluster="quick", kind="witness_trouble", node="b"}', values: _x9 1x1}
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SystoleWitnessUnusable", cluster="bad"}', value: 1}
          - {labels: '{alertname="SystoleNodeHeld", cluster="bad"}', value: 1}
          - {labels: '{alertname="SystoleWitnessCertificateExpiring", cluster="bad"}', value: 1}

  - name: a standby that is not ready raises an alert
    interval: 1m
    input_series:
      - {series: 'systole_problem{instance="a", cluster="drift", kind="standby_not_ready", resource="web"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="SystoleStandbyNotReady"}', value: 1}
