templates: [/etc/alertmanager/messages.tmpl]

route:
  receiver: people
  group_by: [alertname]
  group_interval: 2m
  repeat_interval: 12h
  routes:
    - {matchers: [alertname=WaggleTest], group_by: [...], group_wait: 0s}
    - {matchers: [alertname=WaggleHeartbeat], group_by: [...], group_wait: 0s, repeat_interval: 2m, receiver: heartbeat}
    - {matchers: [severity=none], receiver: nobody}

inhibit_rules:
  # The first names the machine. The others only count it.
  - source_matchers: [alertname=WaggleNodeNotScraped]
    target_matchers: ['alertname=~"WaggleNodesDown|WaggleManagerUnreachable"']
  - source_matchers: [alertname=WaggleServiceDown]
    target_matchers: [alertname=WaggleServiceNotAsWanted]
    equal: [service]
  - source_matchers: [alertname=WaggleSiteDown]
    target_matchers: [alertname=HttpsServerErrors]
    equal: [service]
  # These alerts end without a leader, though nothing is resolved.
  - source_matchers: [alertname=WaggleStateUnknown]
    target_matchers: ['alertname=~"Waggle(Service|Site|Job|Update|Quorum|TwoManagers).*"']

receivers: # setup adds heartbeat and people
  - name: nobody
