# HTTPS for each service that has a Traefik rule. ./setup deploys this file as the stack "https".
x-holds-state: &holds-state
  placement: {constraints: [node.role == manager]}
  # Each new certificate updates these services, and a paused update would block the next one.
  update_config: {parallelism: 0, monitor: 1s, failure_action: continue}

services:
  proxy: # loads routes and certificates from api while it runs, and keeps them when api is away
    image: ${TRAEFIK_IMAGE:-traefik:v3.7.20}
    command: ${ACCESS_LOG:+--accesslog} ${TRAEFIK_ARGS:-} # the later of two values wins
    entrypoint:
      - traefik
      - --global.checknewversion=false
      - --global.sendanonymoususage=false
      - --entrypoints.web.address=:80
      - --entrypoints.web.http.redirections.entrypoint.to=websecure
      - --entrypoints.web.http.redirections.entrypoint.priority=1
      - --entrypoints.websecure.address=:443
      - --entrypoints.websecure.asdefault=true
      - --entrypoints.websecure.http.tls=true
      - --entrypoints.websecure.http.middlewares=retry@http
      # It covers a request's whole body, so the default would end each upload after a minute.
      - --entrypoints.web.transport.respondingtimeouts.readtimeout=1h
      - --entrypoints.websecure.transport.respondingtimeouts.readtimeout=1h
      # Only these may name the client. Traefik refuses an empty list, and nobody has the address 0.0.0.0.
      - --entrypoints.web.forwardedheaders.trustedips=${TRUSTED_IPS:-0.0.0.0}
      - --entrypoints.web.proxyprotocol.trustedips=${TRUSTED_IPS:-0.0.0.0}
      - --entrypoints.websecure.forwardedheaders.trustedips=${TRUSTED_IPS:-0.0.0.0}
      - --entrypoints.websecure.proxyprotocol.trustedips=${TRUSTED_IPS:-0.0.0.0}
      - --entrypoints.metrics.address=:9100 # not published
      - --metrics.prometheus.entrypoint=metrics
      # A router counts the answers that clients get. A service would count each retry.
      - --metrics.prometheus.addrouterslabels=true
      - --metrics.prometheus.addserviceslabels=false
      - --ping.manualrouting=true
      - --providers.http.endpoint=http://https_api:2375/certificates
      - --providers.http.pollinterval=2s
      - --providers.swarm.endpoint=tcp://https_api:2375
      - --providers.swarm.httpclienttimeout=10s
      - --providers.swarm.refreshseconds=5s
      - --providers.swarm.network=web
      - --serverstransport.forwardingtimeouts.dialtimeout=2s
      # A connection that is kept would still lead to a task that is stopping, or whose machine is off.
      - --serverstransport.maxidleconnsperhost=-1
    sysctls: {net.ipv4.tcp_tw_reuse: 1} # or those many connections would use up the ports
    ports: ["80:80", "443:443"]
    networks: [web, control, metrics]
    healthcheck: # this route answers only when both labels and certificates are loaded
      test: wget -qO- http://127.0.0.1/.well-known/acme-challenge/ping
      interval: 5s
      start_period: 5m
    stop_grace_period: 15s
    deploy:
      mode: global
      placement: {constraints: [node.labels.https != off]}
      update_config: {order: start-first}
      rollback_config: {order: start-first}

  certs: # orders and renews
    image: goacme/lego:v4.35.2
    entrypoint: [sh, /certs.sh]
    environment:
      LEGO_EMAIL: ${EMAIL:?run ./setup}
      LEGO_SERVER: ${ACME:?run ./setup}
      ACME_CA: ${ACME_CA:-}
      TASK: "{{.Task.ID}}"
    networks: [control, metrics]
    configs: [{source: script, target: /certs.sh}]
    secrets: [https_state, https_token, https_dns]
    tmpfs: [/tmp]
    healthcheck: {disable: true} # setup asks the CA through it
    deploy:
      <<: *holds-state
      labels:
        traefik.swarm.network: https_control
        traefik.http.services.acme-challenge.loadbalancer.server.port: 80
        traefik.http.routers.acme-challenge.rule: PathPrefix(`/.well-known/acme-challenge/`)
        traefik.http.routers.acme-challenge.entrypoints: web,websecure # a CDN may redirect the CA
        traefik.http.routers.acme-challenge.middlewares: retry@http
        traefik.http.routers.acme-challenge.priority: 1000000
        traefik.http.routers.acme-ping.rule: Path(`/.well-known/acme-challenge/ping`)
        traefik.http.routers.acme-ping.entrypoints: web,websecure
        traefik.http.routers.acme-ping.middlewares: retry@http
        traefik.http.routers.acme-ping.priority: 1000001
        traefik.http.routers.acme-ping.service: ping@internal
        # Tells a manager's check a missing route from an application's 404.
        traefik.http.routers.no-route.rule: Header(`Waggle-Check`, `1`)
        traefik.http.routers.no-route.entrypoints: websecure
        traefik.http.routers.no-route.priority: -1000000
        traefik.http.routers.no-route.middlewares: no-route
        traefik.http.routers.no-route.service: noop@internal
        traefik.http.middlewares.no-route.headers.customresponseheaders.Waggle-Route: none

  api: # the only service with the socket
    image: haproxy:3.2.27-alpine
    user: root
    networks: [control]
    volumes: [/run/waggle/sock:/var/run/docker.sock] # the node's socket, wherever the engine has its own
    configs:
      - {source: haproxy, target: /usr/local/etc/haproxy/haproxy.cfg}
      - {source: lua, target: /api.lua}
    secrets: [https_state, https_token]
    healthcheck: {disable: true} # the proxy's check covers it
    deploy:
      <<: *holds-state
      mode: global

networks:
  control: {driver_opts: {encrypted: ""}} # private keys cross it
  metrics: {external: true}
  web: {external: true}

configs:
  script: {file: ./certs.sh}
  haproxy: {file: ./haproxy.cfg}
  lua: {file: ./api.lua}

secrets: # external, so that no deploy, rollback or removal of the stack touches them
  https_state: {external: true} # a tar.gz of the certificates and the account at the CA
  https_dns: {external: true} # lego's DNS provider and its credentials, as NAME=VALUE
  https_token: {external: true} # lets certs, and not the proxies, replace https_state
