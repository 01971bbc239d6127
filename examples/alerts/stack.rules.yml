# Rules that need this stack's discovery or its alertmanager.yml.
groups:
  - name: waggle-stack
    rules:
      - alert: WaggleNoNodeFound
        expr: absent(up{job="waggle"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A Prometheus finds no node"
          description: "See docker service ps alerts_discovery. It needs a leader, and a manager that is not drained."
      - alert: WaggleHeartbeat
        expr: max(waggle_manager{job="waggle"}) == 1
        labels: {severity: none}
        annotations:
          summary: "Alerts work"
          description: "This fires while Prometheus reaches a manager. Route the severity none to no person."
      - alert: WaggleStateUnknown
        expr: count by (job) (up{job="waggle"}) unless on (job) (waggle_manager_has_leader == 1)
        labels: {severity: none}
        annotations:
          summary: "No manager reports a leader just now"
          description: "This only inhibits other alerts. Route the severity none to no person."

  # Each new certificate replaces the task of https_certs, so its metrics have gaps.
  - name: https
    rules:
      # The reason is no label of the alert: one that changes would restart the wait.
      - alert: HttpsNameFailing
        expr: max by (name) (max_over_time(https_name_failing[1m]))
        for: 2m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "HTTPS for {{ $labels.name }} has a problem"
          description: >-
            {{ range printf "https_name_failing{name=%q}" $labels.name | query }}Reason: {{ .Labels.reason }}. {{ end -}}
            See docker service logs https_certs.
      # Renewal begins when a third of the lifetime is left.
      - alert: HttpsCertificateExpiring
        expr: |
          max by (name) (
            (time() - https_certificate_not_before_seconds)
            / (https_certificate_not_after_seconds - https_certificate_not_before_seconds)
          ) > 5 / 6
          # An own certificate may last for years.
          and max by (name) (https_certificate_not_after_seconds - time()) < 30 * 86400
        keep_firing_for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The certificate of {{ $labels.name }} expires soon, or has expired"
          description: "If it is your own, replace it with https/cert add. Else see docker service logs https_certs."
      # Traefik's label "service" has its own name for one. https_route translates it.
      - record: service_code:https_requests:increase2m
        expr: |
          sum by (service, code) (
            sum by (route, code) (label_replace(increase(traefik_router_requests_total[2m]), "route", "$1", "service", "(.*)"))
            * on (route) group_left (service) topk by (route) (1, max by (route, service) (max_over_time(https_route[5m])))
          )
      # A manager asks a failing site every 5 s, which is 24 times in 2 minutes. Those requests do not count.
      - record: service:https_visitor_errors:increase2m
        expr: |
          sum by (service) (service_code:https_requests:increase2m{code=~"5.."})
          - (
            24 * sum by (service) (1 - avg_over_time(waggle_site_up[2m]))
            or 0 * sum by (service) (service_code:https_requests:increase2m)
          )
      - alert: HttpsServerErrors
        expr: |
          (service:https_visitor_errors:increase2m >= 10) / sum by (service) (service_code:https_requests:increase2m) > 0.05
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} answers {{ $value | humanizePercentage }} of its requests with 5xx"
          description: "See docker service logs {{ $labels.service }}, and waggle site ls."
      - alert: HttpsNotChecked
        expr: time() - max(https_last_check_seconds) > 900 or max(up{job="https"}) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "https_certs does not report that it checks and renews certificates"
          description: "See docker service logs https_certs."
