# promtool test rules alerts_test.yml
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - interval: 1m # a dead server, one in a job with another name, one that runs, and another dead application
    input_series:
      - {series: 'up{instance="a",job="nacre"}', values: '0x20'}
      - {series: 'up{instance="b",job="pods"}', values: '1 0x20'}
      - {series: 'nacre_build_info{instance="b",job="pods"}', values: '1 stale'}
      - {series: 'up{instance="c",job="nacre"}', values: '1x20'}
      - {series: 'up{instance="d",job="pods"}', values: '0x20'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="NacreDown",instance="a"}', value: 1}
          - {labels: '{alertname="NacreDown",instance="b"}', value: 1}
  - interval: 1m # the last server leaves service discovery
    input_series:
      - {series: 'nacre_build_info{instance="a",job="pods"}', values: '1x9 stale'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="NacreAbsent"})', eval_time: 9m, exp_samples: []}
      - expr: count(ALERTS{alertname="NacreAbsent",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'nacre_ready{instance="a"}', values: '1 0x10'}
    alert_rule_test:
      - {eval_time: 0m, alertname: NacreNotReady, exp_alerts: []}
      - eval_time: 5m
        alertname: NacreNotReady
        exp_alerts:
          - exp_labels: {instance: a, severity: critical}
            exp_annotations:
              summary: a refuses writes
              description: /readyz of this node names the reason. Without a majority of the cluster, start the missing nodes.
  - interval: 1m
    input_series:
      - {series: 'nacre_cluster_members{instance="a",reached="no"}', values: '0 1x10'}
    alert_rule_test:
      - {eval_time: 0m, alertname: NacreMemberDown, exp_alerts: []}
      - eval_time: 5m
        alertname: NacreMemberDown
        exp_alerts:
          - exp_labels: {instance: a, reached: 'no', severity: warning}
            exp_annotations:
              summary: 1 cluster members are unreachable from a
              description: '`nacre cluster members` shows which. Start them, or remove those that won''t come back.'
  - interval: 1m
    input_series:
      - {series: 'nacre_cluster_nodes_differing{instance="a"}', values: '0 1x10'}
    alert_rule_test:
      - {eval_time: 0m, alertname: NacreDataDiffers, exp_alerts: []}
      - eval_time: 5m
        alertname: NacreDataDiffers
        exp_alerts:
          - exp_labels: {instance: a, severity: critical}
            exp_annotations:
              summary: 1 nodes have different data than a
              description: The Cluster page of the console names them. Move the data folder of the node that differs aside, and restart it.
  - interval: 1m
    input_series:
      - {series: 'nacre_config_publishes_total{instance="a",result="failed"}', values: '0 1 2 3 4 5 6 7 8 9'}
    alert_rule_test:
      - {eval_time: 0m, alertname: NacreWritesFail, exp_alerts: []}
      - eval_time: 5m
        alertname: NacreWritesFail
        exp_alerts:
          - exp_labels: {instance: a, result: failed, severity: critical}
            exp_annotations:
              summary: Configurations can't be published at a
              description: The log of this node has the reason, such as a full disk, an unreachable database or a missing majority.
  - interval: 1m
    input_series:
      - {series: 'nacre_database_up{instance="a"}', values: '1 0x10'}
    alert_rule_test:
      - {eval_time: 0m, alertname: NacreDatabaseDown, exp_alerts: []}
      - eval_time: 5m
        alertname: NacreDatabaseDown
        exp_alerts:
          - exp_labels: {instance: a, severity: critical}
            exp_annotations:
              summary: a can't use its database
              description: Applications keep reading from memory, but writes fail. /readyz of this node names the reason.
  - interval: 1m
    input_series:
      - {series: 'nacre_journal_queued_commands{instance="a"}', values: '0 2000x10'}
    alert_rule_test:
      - {eval_time: 0m, alertname: NacreDiskSlow, exp_alerts: []}
      - eval_time: 5m
        alertname: NacreDiskSlow
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations:
              summary: The disk of a is too slow for the writes
              description: Give the data folder a faster local disk, or find out what else uses it.
  - interval: 1m
    input_series:
      - {series: 'nacre_naming_instances_held{instance="a"}', values: '0 60 0'}
    alert_rule_test:
      - eval_time: 1m
        alertname: NacreInstancesHeld
        exp_alerts:
          - exp_labels: {instance: a, severity: critical}
            exp_annotations:
              summary: a holds 60 instances that fell silent at once
              description: Check the network before instance-hold is over. If they are really down, end the hold on the Services page of the console.
      - {eval_time: 2m, alertname: NacreInstancesHeld, exp_alerts: []}
  - interval: 1m
    input_series:
      - {series: 'nacre_listeners{instance="a",state="looping"}', values: '0 3x20'}
    alert_rule_test:
      - {eval_time: 0m, alertname: NacreClientsLoop, exp_alerts: []}
      - eval_time: 15m
        alertname: NacreClientsLoop
        exp_alerts:
          - exp_labels: {instance: a, severity: warning, state: looping}
            exp_annotations:
              summary: 3 listeners at a keep asking for configurations that they already have
              description: The Connections tab under Applications in the console names them. Their SDK may compute another MD5.
  - interval: 15s # writes fail for two minutes on one node, and once on another
    input_series:
      - {series: 'nacre_config_publishes_total{instance="a",result="failed"}', values: '0x4 1+1x7 8x20'}
      - {series: 'nacre_config_publishes_total{instance="b",result="failed"}', values: '0x4 1x28'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="NacreWritesFail",alertstate="firing"})
        eval_time: 2m30s
        exp_samples: [{labels: '{instance="a"}', value: 1}]
      - {expr: 'count(ALERTS{alertname="NacreWritesFail"})', eval_time: 4m, exp_samples: []}
  - interval: 1m # each finding has one alert
    input_series:
      - {series: 'nacre_findings{instance="a",check="backup",severity="error"}', values: '1x10'}
      - {series: 'nacre_findings{instance="a",check="backup",severity="warning"}', values: '1x10'}
      - {series: 'nacre_findings{instance="b",check="certificate",severity="warning"}', values: '1x10'}
      - {series: 'nacre_findings{instance="b",check="file descriptors",severity="error"}', values: '1x10'}
      - {series: 'nacre_findings{instance="b",check="disk",severity="warning"}', values: '0x10'}
      - {series: 'nacre_findings{instance="c",check="cluster",severity="warning"}', values: '1x10'}
      - {series: 'nacre_findings{instance="d",check="cluster",severity="warning"}', values: '2x10'}
      - {series: 'nacre_cluster_members{instance="d",reached="no"}', values: '1x10'}
    promql_expr_test:
      - expr: count by (alertname, instance, severity) (ALERTS{alertstate="firing",alertname!="NacreAbsent"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="NacreCheckFailed",instance="a",severity="critical"}', value: 1}
          - {labels: '{alertname="NacreCheckFailed",instance="a",severity="warning"}', value: 1}
          - {labels: '{alertname="NacreCertificateExpires",instance="b",severity="warning"}', value: 1}
          - {labels: '{alertname="NacreOpenFilesLow",instance="b",severity="warning"}', value: 1}
          - {labels: '{alertname="NacreCheckFailed",instance="c",severity="warning"}', value: 1}
          - {labels: '{alertname="NacreMemberDown",instance="d",severity="warning"}', value: 1}
