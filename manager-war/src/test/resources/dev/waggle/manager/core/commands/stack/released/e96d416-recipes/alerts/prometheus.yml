global: {scrape_interval: 15s, evaluation_interval: 15s}
rule_files: ["*.rules.yml"]

alerting:
  alertmanagers:
    - dns_sd_configs: [{names: [tasks.alertmanager], type: A, port: 9093, refresh_interval: 10s}]

scrape_configs:
  # It lists nodes, not tasks, so a lost node stays a target. Without a leader the last list stays.
  - job_name: waggle
    dockerswarm_sd_configs: [{host: "http://discovery:2375", role: nodes, refresh_interval: 15s}]
    relabel_configs:
      - source_labels: [__meta_dockerswarm_node_availability, __meta_dockerswarm_node_status]
        regex: drain;ready # it has no task that could answer
        action: drop
      - {source_labels: [__meta_dockerswarm_node_id], target_label: __address__, replacement: "node-$1:2375"}
      - {source_labels: [__meta_dockerswarm_node_hostname], target_label: instance}
      # Two machines may have the same host name.
      - {source_labels: [__meta_dockerswarm_node_id], target_label: instance_id}

  # Without the stack https there is no such name, and so no target.
  - job_name: https
    dns_sd_configs: [{names: [tasks.https_certs.], type: A, port: 9100}]
    relabel_configs: [{target_label: instance, replacement: https_certs}]

  # The proxies of 0.4 are not on the network metrics, so they are no targets either.
  - job_name: traefik
    dns_sd_configs: [{names: [tasks.https_proxy.], type: A, port: 9100}]
