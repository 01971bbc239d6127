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
        keep_firing_for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The certificate of {{ $labels.name }} expires soon, or has expired"
          description: "See docker service logs https_certs."
      - alert: HttpsNotChecked
        expr: time() - max(https_last_check_seconds) > 900 or max(up{job="https"}) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "https_certs does not report that it checks and renews certificates"
          description: "See docker service logs https_certs."
