# Alert rules for Waggle. Scrape all nodes of a swarm in one job, whose name begins with "waggle".
#
# Every manager reports its own copy of the swarm. The rules take the copies of those that have a
# leader and drop the label "instance", so an alert fires once and outlasts a change of leader.
groups:
  - name: waggle-nodes
    rules:
      - alert: WaggleNodeNotScraped
        expr: up{job=~"waggle.*"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "Start that machine, or run waggle doctor on it. If it is gone for good, remove its node."
      - alert: WaggleNoManagerScraped
        expr: |
          count by (job) (up{job=~"waggle.*"}) unless on (job) (waggle_manager == 1)
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "No manager of {{ $labels.job }} answers Prometheus"
          description: "Start the managers, or run waggle doctor on them. Until their metrics are read, the other alerts are blind."
      - alert: WaggleNodeNotReady
        expr: |
          min by (job, instance) ({__name__=~"waggle_(agent|manager)_ready"}) == 0
          or max by (job, instance) (waggle_local_node_state{state=~"error|pending"}) == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          description: "Its engine, disk or Raft log has failed, or it is locked, removed or cannot join. Run waggle doctor there."
      - alert: WaggleNodeDisconnected
        expr: |
          waggle_agent_connected == 0 and on (job) (waggle_manager_has_leader == 1)
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no session with the leader"
          description: "Run waggle doctor on that machine."
      # Nodes are Ready and tasks run, even if no packet passes between them.
      - alert: WaggleNetworkProblem
        expr: waggle_agent_network_problems > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The overlay networks of {{ $labels.instance }} have a problem"
          description: "Run waggle doctor on that machine."
      - alert: WaggleNodeWarns
        expr: waggle_local_node_warnings > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} warns about its disk, its address, its key or a second swarm"
          description: "See docker info on that machine."
      # Clean-up hurries from 85 %, so it gets time first. Only the leader reports these figures.
      - alert: WaggleEngineDiskLow
        expr: |
          max by (job, node, node_id) (
            last_over_time(waggle_node_engine_disk_used_bytes[5m]) / last_over_time(waggle_node_engine_disk_bytes[5m])
          ) >= 0.85
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The engine's disk on {{ $labels.node }} has reached 85 %"
          description: >-
            Run waggle settings cleanup=on, and on that machine docker builder prune and docker image prune.
            Then look for large volumes with docker system df -v, and for large logs in /var/lib/docker/containers.
      - alert: WaggleManagerDiskLow
        expr: waggle_disk_free_bytes < 4e9 and on (job, instance) (waggle_manager == 1)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Manager {{ $labels.instance }} has less than 4 GB free, and builds stop at 2 GB"
          description: >-
            Run waggle settings cleanup=on cleanup-after=1h, and on that machine docker builder prune and docker image prune.
            Then look for large volumes with docker system df -v, and for large logs in /var/lib/docker/containers.
      - alert: WaggleManagerDiskFull
        expr: waggle_raft_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of manager {{ $labels.instance }} is full"
          description: "Free some space there. The manager stops when its reserve is used up."
      # The mean ignores a short build, and outlasts an election or a killed task. A leader of 0.5 names no tasks.
      - alert: WaggleNodeMemoryLow
        expr: |
          max by (job, node, node_id) (
            avg_over_time(waggle_node_memory_used_bytes[5m]) >= 0.9 * last_over_time(waggle_node_memory_bytes[5m])
            and last_over_time(waggle_node_memory_bytes[5m]) - avg_over_time(waggle_node_memory_used_bytes[5m]) < 2e9
          )
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is short of memory"
          description: >-
            {{ $node := printf "{job=%q,node_id=%q}" $labels.job $labels.node_id -}}
            {{ $value | humanize1024 }}B are in use.
            {{- with printf "max(waggle_node_tasks_memory_used_bytes%s)" $node | query }}
            Tasks use {{ . | first | value | humanize1024 }}B.{{ end }}
            {{- with printf "sort_desc(max by (task) (waggle_task_memory_used_bytes%s))" $node | query }}
            The largest: {{ range $i, $task := . }}{{ if $i }}, {{ end }}
            {{- $task.Labels.task }} {{ $task.Value | humanize1024 }}B{{ end }}.{{ end }}
            See waggle top --node {{ $labels.node_id }} --sort memory. Add memory, or move or limit tasks.
      - alert: WaggleNodesDown
        expr: |
          max by (job) (
            sum by (job, instance) (waggle_nodes{state!="ready"})
            and on (job, instance) (waggle_manager_has_leader == 1)
          ) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Nodes of {{ $labels.job }} that are not Ready: {{ $value }}"
          description: "See docker node ls, and start them. If one is lost for good, waggle volume recover --node NODE restores its data, and removes it."
      # A node renews its certificate when a fifth of the validity is left, at the latest.
      # Certificates are dated back by a day.
      - alert: WaggleCertificateNotRenewed
        expr: |
          waggle_certificate_days_left{certificate="node"} * 86400 < 0.1 * (
            waggle_certificate_expiry_timestamp_seconds
            - waggle_certificate_start_timestamp_seconds - 86400
          )
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not renewed its certificate"
          description: "Run waggle doctor on that machine."
      - alert: WaggleExternalCaDown
        expr: waggle_external_ca_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "No external CA signs for {{ $labels.instance }}"
          description: "Joins and renewals wait. docker info on that manager has the reason."
      - alert: WaggleRegistrySecretRefused
        expr: max by (job, secret) (waggle_registry_secret_refused) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The registry refuses the secret {{ $labels.secret }}"
          description: "Tasks may not start on a node that lacks their image. docker info has the reason. Replace the secret."
      - alert: WaggleRootCertificateExpires
        expr: min by (job) (waggle_certificate_days_left{certificate="ca"}) < 30
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The root certificate of {{ $labels.job }} expires within 30 days"
          description: "Run docker swarm ca --rotate."
      - alert: WaggleClientCertificateExpires
        expr: max by (job, certificate) (waggle_certificate_days_left{certificate=~"client .*"}) < 30
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.certificate }} expires within 30 days"
          description: "On a manager, run waggle client renew NAME, or waggle client revoke NAME."

  - name: waggle-managers
    rules:
      - alert: WaggleNoLeader
        expr: max by (job) (waggle_manager_has_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no leader"
          description: "Tasks keep running, but none is replaced. docker info on a manager says what to do."
      # One manager has no margin by design, so the margin alone is no alert.
      - alert: WaggleManagerUnreachable
        expr: |
          max by (job) (
            (waggle_managers - waggle_managers_reachable)
            and on (job, instance) (waggle_manager_leader == 1)
          ) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Managers of {{ $labels.job }} that do not count for the quorum: {{ $value }}"
          description: "See docker node ls, and run waggle doctor on the leader."
      # An election mends nothing, so the alert outlasts one.
      - alert: WaggleQuorumAtRisk
        expr: |
          last_over_time(min by (job) (
            waggle_quorum_margin
            and waggle_managers > 2
            and on (job, instance) (waggle_manager_leader == 1)
          )[90s:15s]) <= 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} loses its quorum if one more manager fails"
          description: "Start the missing managers, or demote and replace them."
      # Nothing has failed, so it wakes nobody. But two are worse than one, also when a lost third was removed.
      - alert: WaggleTwoManagers
        expr: |
          last_over_time(max by (job) (
            waggle_managers and on (job, instance) (waggle_manager_leader == 1)
          )[90s:15s]) == 2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has two managers, and stops if either fails"
          description: "Add a third with docker node promote, or keep one with docker node demote."
      - alert: WaggleFrequentElections
        expr: max by (job) (changes((waggle_manager_term > 0)[30m:30s])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has had more than five elections in 30 minutes"
          description: "Check the managers' disks, memory and network with waggle doctor."
      - alert: WaggleSlowCommits
        expr: |
          histogram_quantile(0.9,
            sum by (job, le) (rate(waggle_raft_commit_duration_seconds_bucket[5m]))
          ) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A tenth of the commits of {{ $labels.job }} take more than 0.5 s"
          description: "Check the managers' disks with waggle doctor."
      - alert: WaggleHistoryNotWritten
        expr: |
          waggle_history_writing == 0 and waggle_history_failures > 0
          and on (job, instance) (waggle_manager_has_leader == 1)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its history"
          description: "The swarm is not affected. See the node's log."
      # The newest time that any manager knows counts, also while that manager restarts.
      - alert: WaggleBackupOld
        expr: |
          time() - (max by (job) (max_over_time(waggle_backup_last_timestamp_seconds[15m])) != 0)
          > 2 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The last backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old"
          description: "See journalctl -u waggle-backup on the managers. A backup whose upload fails does not count."
      - alert: WaggleNoBackup
        expr: |
          time() - max by (job) (max_over_time(waggle_swarm_created_timestamp_seconds[15m])) > 2 * 86400
          and max by (job) (max_over_time(waggle_backup_last_timestamp_seconds[15m])) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has never been backed up"
          description: "Run waggle backup on a manager, and schedule it."

  - name: waggle-services
    rules:
      - alert: WaggleServiceDown
        expr: |
          max by (job, service) (
            waggle_service_replicas_desired > 0
            and waggle_service_replicas_running == 0
            and waggle_service_as_wanted == 0
            and on (job, instance) (waggle_manager_has_leader == 1)
          )
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "No task of {{ $labels.service }} runs"
          description: "See docker service ps --no-trunc {{ $labels.service }}."
      # Each manager asks through its own machine, so most of them must agree.
      - alert: WaggleSiteDown
        expr: |
          avg by (job, site, service) (
            waggle_site_up and on (job, instance) (waggle_manager_has_leader == 1)
          ) < 0.5
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.site }} is down"
          description: "waggle site ls says why. See also docker service logs {{ $labels.service }}."
      - alert: WaggleServiceNotAsWanted
        expr: |
          max by (job, service) (
            waggle_service_as_wanted == 0
            and waggle_service_updating == 0
            and on (job, instance) (waggle_manager_has_leader == 1)
            unless waggle_service_update_paused == 1
            unless waggle_service_repeated_failures > 0
            unless waggle_job_unsuccessful_runs > 0
            unless waggle_job_verification_failed_timestamp_seconds > 0
            unless on (job, instance, service) waggle_service_tasks_kept_unhealthy
          )
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} does not run as wanted"
          description: "See docker service ps --no-trunc {{ $labels.service }}."
      # The reason is no label of the alert: each change of it would begin the five minutes anew.
      - alert: WaggleServiceUnhealthy
        expr: |
          max by (job, service) (
            waggle_service_tasks_kept_unhealthy
            and on (job, instance) (waggle_manager_has_leader == 1)
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} has unhealthy tasks"
          description: >-
            They are kept{{ with printf "waggle_service_tasks_kept_unhealthy{job=%q,service=%q}" $labels.job $labels.service | query }},
            because {{ . | first | label "reason" }}{{ end }}. See waggle explain {{ $labels.service }}.
      # Such a service runs between its failures, so the first rule may miss it. No slot counts
      # failures beside a manager of 0.2, or those of replicas that last over ten minutes each.
      # Past failures that a slot has counted, or that belong to an update, tell nothing of the present.
      # A job whose run has failed has its own alert.
      - alert: WaggleServiceKeepsFailing
        expr: |
          max by (job, service) (
            waggle_service_repeated_failures > 0
            and on (job, instance) (waggle_manager_has_leader == 1)
            or changes(waggle_service_last_failure_timestamp_seconds[15m]) >= 3
            unless on (job, service) (max_over_time(waggle_service_repeated_failures[15m]) > 0)
            unless on (job, service) (max_over_time(waggle_service_updating[15m]) > 0)
          )
          unless on (job, service) (max_over_time(waggle_job_unsuccessful_runs[15m]) > 0)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Tasks of {{ $labels.service }} fail again and again"
          description: "See waggle explain {{ $labels.service }}, and its logs."
      - alert: WaggleUpdateTakesLong
        expr: |
          max by (job, service) (
            waggle_service_updating == 1 and on (job, instance) (waggle_manager_has_leader == 1)
          )
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} has been updating for an hour"
          description: "See docker service ps --no-trunc {{ $labels.service }}."
      - alert: WaggleUpdatePaused
        expr: |
          max by (job, service) (
            waggle_service_update_paused == 1 and on (job, instance) (waggle_manager_has_leader == 1)
          )
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The update of {{ $labels.service }} is paused because a task failed"
          description: "docker service inspect --pretty {{ $labels.service }} says why. Roll back, or update again."
      # The service runs, so no other rule tells that the release is not there.
      - alert: WaggleUpdateRolledBack
        expr: |
          max by (job, service) (
            waggle_service_update_rolled_back == 1
            and on (job, instance) (waggle_manager_has_leader == 1)
          )
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The last update of {{ $labels.service }} failed and was rolled back"
          description: "docker service inspect --pretty {{ $labels.service }} says why. Any docker service update ends this alert."
      - alert: WaggleJobUnsuccessful
        expr: |
          max by (job, service) (
            waggle_job_unsuccessful_runs > 0 and on (job, instance) (waggle_manager_has_leader == 1)
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The last run of {{ $labels.service }} failed, or was skipped, missed or replaced"
          description: "waggle explain {{ $labels.service }} says why. A run that completes ends this alert."
      # A job that is stopped or suspended has no run that could fail.
      - alert: WaggleJobOverdue
        expr: |
          time() > max by (job, service) (
            waggle_job_overdue_timestamp_seconds > 0
            and on (job, instance) (waggle_manager_has_leader == 1)
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The last success of {{ $labels.service }} is too old, or it has had none"
          description: "waggle explain {{ $labels.service }} says why. If it is stopped, start it. A run that completes ends this alert."
      - alert: WaggleJobVerificationFailed
        expr: |
          max by (job, service) (
            waggle_job_verification_failed_timestamp_seconds > 0
            and on (job, instance) (waggle_manager_has_leader == 1)
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The backup of {{ $labels.service }} has failed its verification"
          description: "It may not restore. waggle explain {{ $labels.service }} says how to verify it again. A success ends this alert."
      - alert: WaggleJobVerificationOverdue
        expr: |
          time() > max by (job, service) (
            waggle_job_verification_overdue_timestamp_seconds > 0
            and on (job, instance) (waggle_manager_has_leader == 1)
            unless waggle_job_verification_failed_timestamp_seconds > 0
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The backup of {{ $labels.service }} has not been verified in time"
          description: "See waggle explain {{ $labels.service }}. If it is stopped, start it. A verification that succeeds ends this alert."
      # A job that runs rarely skips no run for a long time.
      - alert: WaggleJobTakesLong
        expr: |
          time() - max by (job, service) (
            waggle_job_running_since_timestamp_seconds > 0
            and on (job, instance) (waggle_manager_has_leader == 1)
          ) > 6 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A task of the job {{ $labels.service }} has run for {{ $value | humanizeDuration }}"
          description: "See its logs. The label dev.waggle.timeout stops a run that hangs."
      # The service runs, so no other rule tells that its data is missing.
      - alert: WaggleDataStartedEmpty
        expr: |
          max by (job, data) (
            waggle_data_started_empty == 1 and on (job, instance) (waggle_manager_has_leader == 1)
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.data }} started empty after docker node rm --force"
          description: "docker info on a manager says whether to restore it, and how to end this alert."
      - alert: WaggleOldDataTurnedUp
        expr: |
          max by (job, data) (
            waggle_data_turned_up == 1 and on (job, instance) (waggle_manager_has_leader == 1)
          )
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Another copy of {{ $labels.data }} has turned up, and its services do not use it"
          description: "Choose the copy that counts. docker info on a manager says how."
      - alert: WaggleNetworkNearlyFull
        expr: |
          min by (job, network) (
            (waggle_network_addresses_free / waggle_network_addresses < 0.1
              unless waggle_network_growable == 1)
            and on (job, instance) (waggle_manager_has_leader == 1)
          )
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The network {{ $labels.network }} has less than a tenth of its addresses free"
          description: "Run fewer tasks on it, or recreate it with a larger subnet."
