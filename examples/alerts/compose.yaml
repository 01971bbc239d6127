# Deploy this with ./setup. Without a quorum no task is replaced, so every node has its own
# Prometheus and Alertmanager. The Alertmanagers agree on which of them sends a message.
x-everywhere: &everywhere
  mode: global
  placement: {constraints: [node.labels.alerts != off]}
  labels: {dev.waggle.volumes: per-node}

x-filter: &filter # only these tasks have the API socket
  image: haproxy:3.2.27-alpine
  user: root
  volumes: [/run/waggle/sock:/var/run/docker.sock] # the node's own, wherever its engine listens
  configs: [{source: filter, target: /usr/local/etc/haproxy/haproxy.cfg}]
  healthcheck: {disable: true} # Prometheus scrapes through it

services:
  metrics:
    <<: *filter
    hostname: node-{{.Node.ID}}
    deploy: {mode: global}

  discovery:
    <<: *filter
    deploy:
      mode: global
      placement: {constraints: [node.role == manager]}

  prometheus:
    image: prom/prometheus:v3.13.5
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=15d
      - --storage.tsdb.retention.size=1GB
      - --rules.alert.for-grace-period=1m # so a restart does not resolve alerts
      - --web.external-url=http://localhost:19090
    ports: ["127.0.0.1:19090:9090"]
    networks: [default, metrics]
    volumes: [prometheus:/prometheus]
    configs:
      - {source: prometheus, target: /etc/prometheus/prometheus.yml}
      - {source: waggle_rules, target: /etc/prometheus/waggle.rules.yml}
      - {source: stack_rules, target: /etc/prometheus/stack.rules.yml}
    deploy: *everywhere

  alertmanager:
    image: prom/alertmanager:v0.33.1
    # By itself it might advertise its address in ingress.
    entrypoint: [sh, -c, 'exec alertmanager --cluster.advertise-address="$$(hostname -i):9094" "$$@"', sh]
    command:
      - --config.file=/run/secrets/config
      - --storage.path=/alertmanager
      - --cluster.peer=tasks.alertmanager:9094
      - --enable-feature=receiver-name-in-metrics
      - --web.external-url=http://localhost:19093
    ports: ["127.0.0.1:19093:9093"]
    volumes: [alertmanager:/alertmanager]
    secrets: [config, receiver, heartbeat]
    configs:
      - {source: messages, target: /etc/alertmanager/messages.tmpl}
      - {source: amtool, target: /etc/amtool/config.yml}
    deploy: *everywhere

networks:
  default: {driver_opts: {encrypted: ""}}
  metrics: {external: true} # shared with the stack https

volumes: {prometheus: {}, alertmanager: {}}

secrets:
  config: {environment: ALERTS_CONFIG}
  # These make them secret values of the stack, from which the next setup reads its earlier choices.
  receiver: {environment: ALERTS_RECEIVER}
  heartbeat: {environment: HEARTBEAT}

configs:
  prometheus: {file: ./prometheus.yml}
  waggle_rules: {file: ./waggle.rules.yml}
  stack_rules: {file: ./stack.rules.yml}
  messages: {file: ./messages.tmpl}
  amtool: {content: "{alertmanager.url: 'http://127.0.0.1:9093', author: amtool}"}
  filter:
    content: |
      global
        maxconn 200
      listen api
        mode http
        bind :2375
        option httpclose
        timeout connect 5s
        timeout client 30s
        timeout server 30s
        http-request deny unless METH_GET { path_reg '^(/v[0-9.]+)?/(_ping|nodes|metrics)$$' }
        server node /var/run/docker.sock
