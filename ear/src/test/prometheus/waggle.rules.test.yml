# For promtool test rules. Each case names all alerts that fire.
rule_files:
  - ../../node/prometheus/waggle.rules.yml
tests:
  - name: one manager without margin, a short-lived certificate and a full ingress that grows are fine
    interval: 1m
    input_series:
      - series: 'up{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_manager{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_manager_leader{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_managers{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_managers_reachable{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_quorum_margin{job="waggle",instance="a"}'
        values: 0x40
      - series: 'waggle_certificate_days_left{job="waggle",instance="a",certificate="node"}'
        values: 0.01x40
      - series: 'waggle_certificate_start_timestamp_seconds{job="waggle",instance="a",certificate="node"}'
        values: 0x40
      - series: 'waggle_certificate_expiry_timestamp_seconds{job="waggle",instance="a",certificate="node"}'
        values: 90000x40
      - series: 'waggle_network_addresses{job="waggle",instance="a",network="ingress"}'
        values: 253x40
      - series: 'waggle_network_addresses_free{job="waggle",instance="a",network="ingress"}'
        values: 0x40
      - series: 'waggle_network_growable{job="waggle",instance="a",network="ingress"}'
        values: 1x40
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: a client's certificate warns once, thirty days before its end
    interval: 1m
    input_series:
      - series: 'waggle_certificate_days_left{job="waggle",instance="a",certificate="client ci"}'
        values: 29x40
      - series: 'waggle_certificate_days_left{job="waggle",instance="b",certificate="client ci"}'
        values: 29x40
      - series: 'waggle_certificate_days_left{job="waggle",instance="a",certificate="client anna"}'
        values: 31x40
    promql_expr_test:
      - expr: count by (alertname, certificate) (ALERTS{alertstate="firing",certificate!=""})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="WaggleClientCertificateExpires",certificate="client ci"}', value: 1}

  - name: disks warn before builds stop, across a change of leader, but not if clean-up makes room
    interval: 1m
    input_series:
      - series: 'waggle_node_engine_disk_used_bytes{job="waggle",instance="a",node="full"}'
        values: 86x20 stale
      - series: 'waggle_node_engine_disk_bytes{job="waggle",instance="a",node="full"}'
        values: 100x20 stale
      - series: 'waggle_node_engine_disk_used_bytes{job="waggle",instance="b",node="full"}'
        values: _x23 86x20
      - series: 'waggle_node_engine_disk_bytes{job="waggle",instance="b",node="full"}'
        values: _x23 100x20
      - series: 'waggle_node_engine_disk_used_bytes{job="waggle",instance="a",node="cleaned"}'
        values: 86x15 80x25
      - series: 'waggle_node_engine_disk_bytes{job="waggle",instance="a",node="cleaned"}'
        values: 100x40
      - series: 'waggle_manager{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_disk_free_bytes{job="waggle",instance="a"}'
        values: 3000000000x40
      - series: 'waggle_manager{job="waggle",instance="worker"}'
        values: 0x40
      - series: 'waggle_disk_free_bytes{job="waggle",instance="worker"}'
        values: 3000000000x40
    promql_expr_test:
      - expr: count by (alertname, node, instance) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="WaggleEngineDiskLow",node="full"}', value: 1}
          - {labels: '{alertname="WaggleManagerDiskLow",instance="a"}', value: 1}

  - name: short memory names the largest tasks of that node, across a change of leader
    interval: 1m
    input_series:
      - series: 'waggle_node_memory_used_bytes{job="waggle",instance="a",node="w",node_id="id1"}'
        values: 1900000000x8 stale
      - series: 'waggle_node_memory_bytes{job="waggle",instance="a",node="w",node_id="id1"}'
        values: 2000000000x8 stale
      - series: 'waggle_node_memory_used_bytes{job="waggle",instance="b",node="w",node_id="id1"}'
        values: _x10 1900000000x9
      - series: 'waggle_node_memory_bytes{job="waggle",instance="b",node="w",node_id="id1"}'
        values: _x10 2000000000x9
      - series: 'waggle_task_memory_used_bytes{job="waggle",instance="a",node="w",node_id="id1",task="gone.1"}'
        values: 999000000x8 stale
      - series: 'waggle_task_memory_used_bytes{job="waggle",instance="b",node="w",node_id="id1",task="shop_db.1"}'
        values: _x10 200000000x9
      - series: 'waggle_task_memory_used_bytes{job="waggle",instance="b",node="w",node_id="id1",task="shop_web.2"}'
        values: _x10 900000000x9
      - series: 'waggle_task_memory_used_bytes{job="waggle",instance="b",node="w",node_id="id2",task="elsewhere.1"}'
        values: _x10 950000000x9
      - series: 'waggle_node_tasks_memory_used_bytes{job="waggle",instance="b",node="w",node_id="id1"}'
        values: _x10 1200000000x9
    alert_rule_test:
      - alertname: WaggleNodeMemoryLow
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: waggle, node: w, node_id: id1, severity: warning}
            exp_annotations:
              summary: w is short of memory
              description: >-
                1.77GiB are in use. Tasks use 1.118GiB. The largest: shop_web.2 858.3MiB, shop_db.1 190.7MiB.
                See waggle top --node id1 --sort memory. Add memory, or move or limit tasks.

  - name: short memory alerts under a leader of 0.5 and despite a dip, but not for a build or with gigabytes left
    interval: 1m
    input_series:
      - series: 'waggle_node_memory_used_bytes{job="waggle",instance="a",node="short",node_id="short"}'
        values: 1900000000x4 1950000000x1 1700000000 1950000000x3
      - series: 'waggle_node_memory_bytes{job="waggle",instance="a",node="short",node_id="short"}'
        values: 2000000000x12
      - series: 'waggle_node_memory_used_bytes{job="waggle",instance="a",node="builds",node_id="builds"}'
        values: 1200000000x5 1990000000x3 1200000000x3
      - series: 'waggle_node_memory_bytes{job="waggle",instance="a",node="builds",node_id="builds"}'
        values: 2000000000x12
      - series: 'waggle_node_memory_used_bytes{job="waggle",instance="a",node="large",node_id="large"}'
        values: 60000000000x12
      - series: 'waggle_node_memory_bytes{job="waggle",instance="a",node="large",node_id="large"}'
        values: 64000000000x12
    alert_rule_test:
      - alertname: WaggleNodeMemoryLow
        eval_time: 9m
        exp_alerts:
          - exp_labels: {job: waggle, node: short, node_id: short, severity: warning}
            exp_annotations:
              summary: short is short of memory
              description: 1.77GiB are in use. See waggle top --node short --sort memory. Add memory, or move or limit tasks.

  - name: a lost quorum is one alert, whatever the stale copies say
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 0x40
      - series: 'waggle_agent_connected{job="waggle",instance="a"}'
        values: 0x40
      - series: 'waggle_service_as_wanted{job="waggle",instance="a",service="web"}'
        values: 0x40
      - series: 'waggle_service_updating{job="waggle",instance="a",service="web"}'
        values: 0x40
      - series: 'waggle_nodes{job="waggle",instance="a",state="down"}'
        values: 1x40
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="WaggleNoLeader"}', value: 1}

  - name: dead managers do not silence the alerts
    interval: 1m
    input_series:
      - series: 'up{job="waggle",instance="a"}'
        values: 0x40
      - series: 'up{job="waggle",instance="w"}'
        values: 1x40
      - series: 'waggle_manager{job="waggle",instance="w"}'
        values: 0x40
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="WaggleNodeNotScraped"}', value: 1}
          - {labels: '{alertname="WaggleNoManagerScraped"}', value: 1}

  - name: two of three managers
    interval: 1m
    input_series:
      - series: 'waggle_manager_leader{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_managers{job="waggle",instance="a"}'
        values: 3x40
      - series: 'waggle_managers_reachable{job="waggle",instance="a"}'
        values: 2x40
      - series: 'waggle_quorum_margin{job="waggle",instance="a"}'
        values: 0x40
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="WaggleManagerUnreachable"}', value: 1}
          - {labels: '{alertname="WaggleQuorumAtRisk"}', value: 1}

  - name: an alert of a service outlasts the manager that reported it first
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x9 0x30
      - series: 'waggle_manager_has_leader{job="waggle",instance="b"}'
        values: 0x9 1x30
      - series: 'waggle_service_as_wanted{job="waggle",instance="a",service="web"}'
        values: 0x40
      - series: 'waggle_service_updating{job="waggle",instance="a",service="web"}'
        values: 0x40
      - series: 'waggle_service_replicas_desired{job="waggle",instance="a",service="web"}'
        values: 2x40
      - series: 'waggle_service_replicas_running{job="waggle",instance="a",service="web"}'
        values: 0x40
      - series: 'waggle_service_as_wanted{job="waggle",instance="b",service="web"}'
        values: 0x40
      - series: 'waggle_service_updating{job="waggle",instance="b",service="web"}'
        values: 0x40
      - series: 'waggle_service_replicas_desired{job="waggle",instance="b",service="web"}'
        values: 2x40
      - series: 'waggle_service_replicas_running{job="waggle",instance="b",service="web"}'
        values: 0x40
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="WaggleServiceDown"}', value: 1}
          - {labels: '{alertname="WaggleServiceNotAsWanted"}', value: 1}

  - name: a task that is kept although it is unhealthy is one alert, which says why
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x20
      - series: 'waggle_service_as_wanted{job="waggle",instance="a",service="web"}'
        values: 0x20
      - series: 'waggle_service_updating{job="waggle",instance="a",service="web"}'
        values: 0x20
      - series: 'waggle_service_tasks_kept_unhealthy{job="waggle",instance="a",service="web",reason="db is not ready"}'
        values: 1x20
    alert_rule_test:
      - alertname: WaggleServiceNotAsWanted
        eval_time: 17m
      - alertname: WaggleServiceUnhealthy
        eval_time: 17m
        exp_alerts:
          - exp_labels: {job: waggle, service: web, severity: warning}
            exp_annotations:
              summary: web has unhealthy tasks
              description: They are kept, because db is not ready. See waggle explain web.

  - name: a dependency that crashes again and again changes the reason, and does not delay that alert
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x8
      - series: 'waggle_service_tasks_kept_unhealthy{job="waggle",instance="a",service="web",reason="db is not ready"}'
        values: 1 1 stale _ 1 1 stale _
      - series: 'waggle_service_tasks_kept_unhealthy{job="waggle",instance="a",service="web",reason="db has only just become ready"}'
        values: _ _ 1 1 stale _ 1 1
    promql_expr_test:
      - expr: count by (alertname, service) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="WaggleServiceUnhealthy",service="web"}', value: 1}

  - name: a job that hangs and skips its runs, beside one that is idle
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x400
      - series: 'waggle_job_unsuccessful_runs{job="waggle",instance="a",service="hung"}'
        values: 1x400
      - series: 'waggle_job_unsuccessful_runs{job="waggle",instance="a",service="idle"}'
        values: 0x400
      - series: 'waggle_job_running_since_timestamp_seconds{job="waggle",instance="a",service="hung"}'
        values: 60x400
      - series: 'waggle_job_running_since_timestamp_seconds{job="waggle",instance="a",service="idle"}'
        values: 0x400
    promql_expr_test:
      - expr: count by (alertname, service) (ALERTS{alertstate="firing"})
        eval_time: 390m
        exp_samples:
          - {labels: '{alertname="WaggleJobUnsuccessful",service="hung"}', value: 1}
          - {labels: '{alertname="WaggleJobTakesLong",service="hung"}', value: 1}

  - name: a job that has failed all its attempts is one alert
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x20
      - series: 'waggle_job_unsuccessful_runs{job="waggle",instance="a",service="backup"}'
        values: 0 0 0 1x17
      - series: 'waggle_service_last_failure_timestamp_seconds{job="waggle",instance="a",service="backup"}'
        values: 0 60 120 180x17
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="WaggleJobUnsuccessful"}', value: 1}

  - name: a stopped job is overdue until a run completes, unlike one that is in time or has no schedule
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x60
      - series: 'waggle_job_overdue_timestamp_seconds{job="waggle",instance="a",service="stopped"}'
        values: 600x39 90000x20
      - series: 'waggle_job_overdue_timestamp_seconds{job="waggle",instance="a",service="timely"}'
        values: 90000x60
      - series: 'waggle_job_overdue_timestamp_seconds{job="waggle",instance="a",service="manual"}'
        values: 0x60
    promql_expr_test:
      - expr: count by (alertname, service) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []
      - expr: count by (alertname, service) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="WaggleJobOverdue",service="stopped"}', value: 1}
      - expr: count by (alertname, service) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples: []

  - name: a failed verification is one alert until one succeeds, and a missing one is another
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x60
      - series: 'waggle_job_verification_failed_timestamp_seconds{job="waggle",instance="a",service="damaged"}'
        values: 60x39 0x20
      - series: 'waggle_job_verification_overdue_timestamp_seconds{job="waggle",instance="a",service="damaged"}'
        values: 600x39 90000x20
      - series: 'waggle_service_as_wanted{job="waggle",instance="a",service="damaged"}'
        values: 0x39 1x20
      - series: 'waggle_service_updating{job="waggle",instance="a",service="damaged"}'
        values: 0x60
      - series: 'waggle_job_verification_failed_timestamp_seconds{job="waggle",instance="a",service="silent"}'
        values: 0x60
      - series: 'waggle_job_verification_overdue_timestamp_seconds{job="waggle",instance="a",service="silent"}'
        values: 600x60
      - series: 'waggle_job_verification_failed_timestamp_seconds{job="waggle",instance="a",service="manual"}'
        values: 0x60
      - series: 'waggle_job_verification_overdue_timestamp_seconds{job="waggle",instance="a",service="manual"}'
        values: 0x60
    promql_expr_test:
      - expr: count by (alertname, service) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="WaggleJobVerificationFailed",service="damaged"}', value: 1}
          - {labels: '{alertname="WaggleJobVerificationOverdue",service="silent"}', value: 1}
      - expr: count by (alertname, service) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="WaggleJobVerificationOverdue",service="silent"}', value: 1}

  - name: a rolling update is no trouble
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_service_as_wanted{job="waggle",instance="a",service="web"}'
        values: 0x40
      - series: 'waggle_service_updating{job="waggle",instance="a",service="web"}'
        values: 1x40
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: a service that runs at each scrape and fails in between
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_service_as_wanted{job="waggle",instance="a",service="web"}'
        values: 0x40
      - series: 'waggle_service_updating{job="waggle",instance="a",service="web"}'
        values: 0x40
      - series: 'waggle_service_repeated_failures{job="waggle",instance="a",service="web"}'
        values: 2+1x40
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="WaggleServiceKeepsFailing"}', value: 1}

  - name: failures that no slot counts, as under an older leader or of replicas in turn
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_service_last_failure_timestamp_seconds{job="waggle",instance="a",service="old"}'
        values: 100+60x40
      - series: 'waggle_service_last_failure_timestamp_seconds{job="waggle",instance="a",service="web"}'
        values: 100+66x40
      - series: 'waggle_service_repeated_failures{job="waggle",instance="a",service="web"}'
        values: 0x40
      - series: 'waggle_service_last_failure_timestamp_seconds{job="waggle",instance="a",service="once"}'
        values: 0x10 600x30
    promql_expr_test:
      - expr: count by (alertname, service) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="WaggleServiceKeepsFailing",service="old"}', value: 1}
          - {labels: '{alertname="WaggleServiceKeepsFailing",service="web"}', value: 1}

  - name: a locked manager, a certificate near its end, a full network, a node that is Down
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_manager_ready{job="waggle",instance="a"}'
        values: 0x40
      - series: 'waggle_agent_ready{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_certificate_days_left{job="waggle",instance="a",certificate="node"}'
        values: 8x40
      - series: 'waggle_certificate_start_timestamp_seconds{job="waggle",instance="a",certificate="node"}'
        values: 0x40
      - series: 'waggle_certificate_expiry_timestamp_seconds{job="waggle",instance="a",certificate="node"}'
        values: 7862400x40
      - series: 'waggle_network_addresses{job="waggle",instance="a",network="ingress"}'
        values: 253x40
      - series: 'waggle_network_addresses_free{job="waggle",instance="a",network="ingress"}'
        values: 3x40
      - series: 'waggle_registry_secret_refused{job="waggle",instance="a",secret="login"}'
        values: 1x40
      - series: 'waggle_external_ca_up{job="waggle",instance="a"}'
        values: 0x40
      - series: 'waggle_nodes{job="waggle",instance="a",state="down"}'
        values: 1x40
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="WaggleNodeNotReady"}', value: 1}
          - {labels: '{alertname="WaggleCertificateNotRenewed"}', value: 1}
          - {labels: '{alertname="WaggleExternalCaDown"}', value: 1}
          - {labels: '{alertname="WaggleRegistrySecretRefused"}', value: 1}
          - {labels: '{alertname="WaggleNetworkNearlyFull"}', value: 1}
          - {labels: '{alertname="WaggleNodesDown"}', value: 1}

  - name: slow disks
    interval: 1m
    input_series:
      - series: 'waggle_raft_commit_duration_seconds_bucket{job="waggle",instance="a",le="0.5"}'
        values: 0+1x40
      - series: 'waggle_raft_commit_duration_seconds_bucket{job="waggle",instance="a",le="1"}'
        values: 0+10x40
      - series: 'waggle_raft_commit_duration_seconds_bucket{job="waggle",instance="a",le="+Inf"}'
        values: 0+10x40
      - series: 'waggle_manager_term{job="waggle",instance="a"}'
        values: 1+1x40
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="WaggleSlowCommits"}', value: 1}
          - {labels: '{alertname="WaggleFrequentElections"}', value: 1}

  - name: restarts of one manager are no elections
    interval: 1m
    input_series:
      - series: 'waggle_manager_term{job="waggle",instance="a"}'
        values: 7 0 7 0 7 0 7 0 7x30
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: a node that is ready, but has a closed data path and warns
    interval: 1m
    input_series:
      - series: 'waggle_agent_network_problems{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_local_node_warnings{job="waggle",instance="a"}'
        values: 1x40
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="WaggleNetworkProblem"}', value: 1}
          - {labels: '{alertname="WaggleNodeWarns"}', value: 1}

  - name: a manager's disk is full for a while
    interval: 1m
    input_series:
      - series: 'waggle_raft_disk_full{job="waggle",instance="a"}'
        values: 1x5 0x10
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing",alertname="WaggleManagerDiskFull"})
        eval_time: 3m
        exp_samples:
          - {labels: '{}', value: 1}
      - expr: count(ALERTS{alertstate="firing",alertname="WaggleManagerDiskFull"})
        eval_time: 10m
        exp_samples: []

  - name: a paused and a rolled-back update are one alert each, until the next update
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_service_update_rolled_back{job="waggle",instance="a",service="api"}'
        values: 1x25 0x14
      - series: 'waggle_manager_has_leader{job="waggle",instance="b"}'
        values: 1x40
      - series: 'waggle_service_update_rolled_back{job="waggle",instance="b",service="api"}'
        values: 1x25 0x14
      - series: 'waggle_service_update_paused{job="waggle",instance="a",service="web"}'
        values: 1x25 0x14
      - series: 'waggle_service_as_wanted{job="waggle",instance="a",service="web"}'
        values: 0x25 1x14
      - series: 'waggle_service_updating{job="waggle",instance="a",service="web"}'
        values: 0x40
    promql_expr_test:
      - expr: count by (alertname, service) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="WaggleUpdatePaused",service="web"}', value: 1}
          - {labels: '{alertname="WaggleUpdateRolledBack",service="api"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: data that started empty is named, and then its old copy
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x30
      - series: 'waggle_data_started_empty{job="waggle",instance="a",data="shop_data"}'
        values: 1x9 stale
      - series: 'waggle_data_turned_up{job="waggle",instance="a",data="shop_data"}'
        values: _x10 1x9 stale
    promql_expr_test:
      - expr: count by (alertname, data) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="WaggleDataStartedEmpty",data="shop_data"}', value: 1}
      - expr: count by (alertname, data) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="WaggleOldDataTurnedUp",data="shop_data"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []

  # The clock of a case begins at 0, so two days are over in its 14th minute.
  - name: a backup is missed after two days, also across a restart, unless some manager knows a newer one
    interval: 1m
    input_series:
      - series: 'waggle_backup_last_timestamp_seconds{job="waggle-old",instance="a"}'
        values: -172000x20 stale _x6 -172000x10
      - series: 'waggle_backup_last_timestamp_seconds{job="waggle-never",instance="a"}'
        values: 0x20 stale _x6 0x10
      - series: 'waggle_swarm_created_timestamp_seconds{job="waggle-never",instance="a"}'
        values: -172000x20 stale _x6 -172000x10
      - series: 'waggle_backup_last_timestamp_seconds{job="waggle-fine",instance="a"}'
        values: 0x40
      - series: 'waggle_swarm_created_timestamp_seconds{job="waggle-fine",instance="a"}'
        values: -172000x40
      - series: 'waggle_backup_last_timestamp_seconds{job="waggle-fine",instance="b"}'
        values: 0x5 300x35
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 26m
        exp_samples:
          - {labels: '{alertname="WaggleBackupOld",job="waggle-old"}', value: 1}
          - {labels: '{alertname="WaggleNoBackup",job="waggle-never"}', value: 1}

  - name: a rollback has ended a crash loop, or an update whose tasks failed once each
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x40
      - series: 'waggle_service_last_failure_timestamp_seconds{job="waggle",instance="a",service="loop"}'
        values: 0 50 110 170x30
      - series: 'waggle_service_repeated_failures{job="waggle",instance="a",service="loop"}'
        values: 0 0 2 3 0x30
      - series: 'waggle_service_last_failure_timestamp_seconds{job="waggle",instance="a",service="update"}'
        values: 0 50 110 170x30
      - series: 'waggle_service_updating{job="waggle",instance="a",service="update"}'
        values: 0 1 1 1 0x30
    promql_expr_test:
      - expr: count by (alertname, service) (max_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples: []

  - name: the quorum stays at risk through an election, and a warning remains when the lost third manager is removed
    interval: 1m
    input_series:
      - series: 'waggle_manager_leader{job="waggle",instance="a"}'
        values: 1x9 0 1x50
      - series: 'waggle_managers{job="waggle",instance="a"}'
        values: 3x14 2x24 3x20
      - series: 'waggle_managers_reachable{job="waggle",instance="a"}'
        values: 2x39 3x20
      - series: 'waggle_quorum_margin{job="waggle",instance="a"}'
        values: 0x39 1x20
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing",alertname="WaggleQuorumAtRisk"}[7m30s]) > bool 7
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="WaggleQuorumAtRisk",alertstate="firing",job="waggle",severity="critical"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 35m
        exp_samples:
          - {labels: 'ALERTS{alertname="WaggleTwoManagers",alertstate="firing",job="waggle",severity="warning"}', value: 1}
      - expr: ALERTS
        eval_time: 45m
        exp_samples: []

  - name: one manager is no alert, and neither is its growth to three
    interval: 1m
    input_series:
      - series: 'waggle_manager_leader{job="waggle",instance="a"}'
        values: 1x60
      - series: 'waggle_managers{job="waggle",instance="a"}'
        values: 1x29 2x9 3x20
      - series: 'waggle_managers_reachable{job="waggle",instance="a"}'
        values: 1x29 2x9 3x20
      - series: 'waggle_quorum_margin{job="waggle",instance="a"}'
        values: 0x39 1x20
    promql_expr_test:
      - expr: max_over_time(ALERTS{alertstate="firing"}[1h])
        eval_time: 60m
        exp_samples: []

  - name: a site that is down is one alert; a release, one manager's trouble and a cut-off manager are none
    interval: 1m
    input_series:
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x20
      - series: 'waggle_manager_has_leader{job="waggle",instance="b"}'
        values: 1x20
      - series: 'waggle_manager_has_leader{job="waggle",instance="c"}'
        values: 0x20
      - series: 'waggle_site_up{job="waggle",instance="a",site="https://down.test",service="shop_web"}'
        values: 0x20
      - series: 'waggle_site_up{job="waggle",instance="b",site="https://down.test",service="shop_web"}'
        values: 0x20
      - series: 'waggle_site_up{job="waggle",instance="a",site="https://release.test",service="blog_web"}'
        values: 1x7 0 0 1x10
      - series: 'waggle_site_up{job="waggle",instance="b",site="https://release.test",service="blog_web"}'
        values: 1x7 0 0 1x10
      - series: 'waggle_site_up{job="waggle",instance="a",site="https://fine.test",service="blog_web"}'
        values: 0x20
      - series: 'waggle_site_up{job="waggle",instance="b",site="https://fine.test",service="blog_web"}'
        values: 1x20
      - series: 'waggle_site_up{job="waggle",instance="c",site="https://fine.test",service="blog_web"}'
        values: 0x20
    promql_expr_test:
      - expr: count by (alertname, site, service) (max_over_time(ALERTS{alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="WaggleSiteDown",site="https://down.test",service="shop_web"}', value: 1}

  - name: a manager that is back within five minutes puts no quorum at risk
    interval: 1m
    input_series:
      - series: 'waggle_manager_leader{job="waggle",instance="a"}'
        values: 1x20
      - series: 'waggle_managers{job="waggle",instance="a"}'
        values: 3x20
      - series: 'waggle_quorum_margin{job="waggle",instance="a"}'
        values: 0x4 1x15
    promql_expr_test:
      - expr: max_over_time(ALERTS{alertstate="firing"}[20m])
        eval_time: 20m
        exp_samples: []
