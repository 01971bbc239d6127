# For promtool test rules.
rule_files:
  - ../../../../examples/alerts/stack.rules.yml
tests:
  - name: a swarm without HTTPS has only the heartbeat, until it loses its leader and then its targets
    interval: 1m
    input_series:
      - series: 'up{job="waggle",instance="a"}'
        values: 1x40 stale
      - series: 'waggle_manager{job="waggle",instance="a"}'
        values: 1x40 stale
      - series: 'waggle_manager_has_leader{job="waggle",instance="a"}'
        values: 1x35 0x4 stale
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="WaggleHeartbeat"}', value: 1}
      - expr: count(ALERTS{alertstate="firing",alertname="WaggleStateUnknown"})
        eval_time: 36m
        exp_samples:
          - {labels: '{}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing",severity!="none"})
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="WaggleNoNodeFound"}', value: 1}

  - name: each failing name is one alert, across a new reason and a gap; a short failure is none
    interval: 30s
    input_series:
      - series: 'https_name_failing{name="a.test",reason="no address"}'
        values: 1x8 stale
      - series: 'https_name_failing{name="a.test",reason="refused"}'
        values: _x9 1x3
      - series: 'https_name_failing{name="b.test",reason="refused"}'
        values: 1x4 stale _ 1x5
      - series: 'https_name_failing{name="c.test",reason="refused"}'
        values: _x8 1 stale
    alert_rule_test:
      - alertname: HttpsNameFailing
        eval_time: 5m
        exp_alerts:
          - exp_labels: {name: a.test, severity: warning}
            exp_annotations:
              summary: HTTPS for a.test has a problem
              description: "Reason: refused. See docker service logs https_certs."
          - exp_labels: {name: b.test, severity: warning}
            exp_annotations:
              summary: HTTPS for b.test has a problem
              description: "Reason: refused. See docker service logs https_certs."

  - name: a certificate near its end, one that is only due, and checks that have stopped
    interval: 1m
    input_series:
      - series: 'https_certificate_not_before_seconds{name="old.test"}'
        values: 0x40
      - series: 'https_certificate_not_after_seconds{name="old.test"}'
        values: 2700x40
      - series: 'https_certificate_not_before_seconds{name="due.test"}'
        values: 0x40
      - series: 'https_certificate_not_after_seconds{name="due.test"}'
        values: 3300x40
      - series: https_last_check_seconds
        values: 0x40
    promql_expr_test:
      - expr: count by (alertname, name) (ALERTS{alertstate="firing",alertname=~"Https.*"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="HttpsCertificateExpiring",name="old.test"}', value: 1}
          - {labels: '{alertname="HttpsNotChecked"}', value: 1}
