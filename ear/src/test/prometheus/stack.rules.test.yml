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
      - series: 'https_certificate_not_before_seconds{name="years.test"}'
        values: -400000000x40
      - series: 'https_certificate_not_after_seconds{name="years.test"}'
        values: 3000000x40
      - series: https_last_check_seconds
        values: 0x40
    promql_expr_test:
      - expr: count by (alertname, name) (ALERTS{alertstate="firing",alertname=~"Https.*"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="HttpsCertificateExpiring",name="old.test"}', value: 1}
          - {labels: '{alertname="HttpsNotChecked"}', value: 1}

  - name: a tenth of 5xx over all proxies is an alert, across a new task of https_certs
    interval: 15s
    input_series:
      - series: 'https_route{route="waggle-shop_web-1@swarm",service="shop_web"}'
        values: 1x30 stale _ _ 1x10
      - series: 'traefik_router_requests_total{instance="a",service="waggle-shop_web-1@swarm",code="200"}'
        values: 0+90x45
      - series: 'traefik_router_requests_total{instance="b",service="waggle-shop_web-1@swarm",code="500"}'
        values: 0+10x45
    alert_rule_test:
      - alertname: HttpsServerErrors
        eval_time: 10m
        exp_alerts:
          - exp_labels: {service: shop_web, severity: warning}
            exp_annotations:
              summary: shop_web answers 10% of its requests with 5xx
              description: See docker service logs shop_web, and waggle site ls.

  - name: the managers' checks, a handful of requests, a small share, a burst and a proxy that is off are none
    interval: 15s
    input_series:
      - series: 'https_route{route="checked@swarm",service="checked"}'
        values: 1x80
      - series: 'waggle_site_up{instance="a",site="https://a.test",service="checked"}'
        values: 0x80
      - series: 'waggle_site_up{instance="b",site="https://a.test",service="checked"}'
        values: 0x80
      - series: 'traefik_router_requests_total{service="checked@swarm",code="502"}'
        values: 0+6x80
      - series: 'https_route{route="quiet@swarm",service="quiet"}'
        values: 1x80
      - series: 'traefik_router_requests_total{service="quiet@swarm",code="500"}'
        values: 0+1x80
      - series: 'https_route{route="busy@swarm",service="busy"}'
        values: 1x80
      - series: 'traefik_router_requests_total{service="busy@swarm",code="404"}'
        values: 0+1000x80
      - series: 'traefik_router_requests_total{service="busy@swarm",code="500"}'
        values: 0+10x80
      - series: 'https_route{route="burst@swarm",service="burst"}'
        values: 1x80
      - series: 'traefik_router_requests_total{service="burst@swarm",code="502"}'
        values: 0x10 0+100x4 400x65
      - series: 'up{job="traefik"}'
        values: 0x80
    promql_expr_test:
      - expr: count by (alertname, service) (max_over_time(ALERTS{alertstate="firing",alertname=~"Https.*"}[20m]))
        eval_time: 20m
        exp_samples: []
