# Alert rules for Prometheus. Load them with rule_files. Metrics and thresholds: docs/monitoring.md
groups:
  - name: nacre
    rules:
      # A target counts as Nacre if its job has "nacre" in its name, or if it had Nacre's metrics in the last day.
      - alert: NacreDown
        expr: >-
          up{job=~".*nacre.*"} == 0
          or (up == 0 and on (instance, job) last_over_time(nacre_build_info[1d]))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is down or can't be scraped"
          description: "Start the server. If it runs, the Targets page of Prometheus has the reason, such as an expired API token."
      - alert: NacreAbsent
        expr: absent(up{job=~".*nacre.*"}) unless on () nacre_build_info
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus finds no Nacre server"
          description: "All servers are gone from service discovery, or no job scrapes them."
      - alert: NacreNotReady
        expr: nacre_ready == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes"
          description: "/readyz of this node names the reason. Without a majority of the cluster, start the missing nodes."
      - alert: NacreMemberDown
        expr: nacre_cluster_members{reached="no"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} cluster members are unreachable from {{ $labels.instance }}"
          description: "`nacre cluster members` shows which. Start them, or remove those that won't come back."
      - alert: NacreDataDiffers
        expr: nacre_cluster_nodes_differing > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} nodes have different data than {{ $labels.instance }}"
          description: "The Cluster page of the console names them. Move the data folder of the node that differs aside, and restart it."
      # Unlike rate(...[1m]), the offset works with scrape intervals of up to a minute. The alert ends a minute after the last failure.
      - alert: NacreWritesFail
        expr: nacre_config_publishes_total{result="failed"} > nacre_config_publishes_total{result="failed"} offset 1m
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Configurations can't be published at {{ $labels.instance }}"
          description: "The log of this node has the reason, such as a full disk, an unreachable database or a missing majority."
      - alert: NacreDatabaseDown
        expr: nacre_database_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} can't use its database"
          description: "Applications keep reading from memory, but writes fail. /readyz of this node names the reason."
      - alert: NacreDiskSlow
        expr: nacre_journal_queued_commands > 1000
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is too slow for the writes"
          description: "Give the data folder a faster local disk, or find out what else uses it."
      - alert: NacreInstancesHeld
        expr: nacre_naming_instances_held > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} holds {{ $value }} instances that fell silent at once"
          description: "Check the network before instance-hold is over. If they are really down, end the hold on the Services page of the console."
      - alert: NacreClientsLoop
        expr: nacre_listeners{state="looping"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} listeners at {{ $labels.instance }} keep asking for configurations that they already have"
          description: "The Connections tab under Applications in the console names them. Their SDK may compute another MD5."
      - alert: NacreCertificateExpires
        expr: nacre_findings{check="certificate"} > 0
        for: 1m
        labels: {severity: '{{ if eq $labels.severity "error" }}critical{{ else }}warning{{ end }}'}
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} expires soon, or its new files can't be used"
          description: "Replace the files tls-cert-file and tls-key-file. The server reloads them by itself."
      - alert: NacreOpenFilesLow
        expr: nacre_findings{check="file descriptors"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is short of file descriptors"
          description: "Each connection needs one. Raise the limit, such as LimitNOFILE in the systemd unit."
      # The findings that no rule above covers. Different versions are normal during an upgrade.
      - alert: NacreCheckFailed
        expr: >-
          nacre_findings{check!~"certificate|cluster|consistency|file descriptors|instances|versions"} > 0
          or (nacre_findings{check="cluster"} > 0
          unless on (instance, job) (nacre_cluster_members{reached="no"} > 0 or nacre_ready == 0))
        for: 2m
        labels: {severity: '{{ if eq $labels.severity "error" }}critical{{ else }}warning{{ end }}'}
        annotations:
          summary: "The {{ $labels.check }} check of {{ $labels.instance }} found a problem"
          description: "`nacre doctor` and the console's Overview name the problem and its fix."
