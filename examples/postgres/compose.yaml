# PostgreSQL on three machines. The application connects to db:5432.
# A project has it with   include: [waggle:postgres]   guides/failover.md in the manual has the steps.
services:
  db: # leads to the primary
    image: haproxy:3.2.27-alpine
    pull_policy: missing # a release does not end its connections for a rebuilt image
    configs: [{source: db_proxy, target: /usr/local/etc/haproxy/haproxy.cfg}]
    networks: [default, pg]
    depends_on: [pg]
    healthcheck: # healthy once it has seen a primary; a failover must not kill it
      test: "[ -e /tmp/ready ] || { wget -qO /dev/null http://127.0.0.1:8000/primary && touch /tmp/ready; }"
      interval: 10s
      start_period: 24h
    stop_grace_period: 5s
    deploy:
      replicas: 3 # not global: an existing db cannot change its mode
      update_config: {order: start-first}
      labels: {dev.waggle.rebalance: auto} # or drains leave all proxies on one machine

  pg: # etcd, Patroni and PostgreSQL
    build:
      context: .
      pull: ${PULL_BASE:-true} # each build takes the newest PostgreSQL 18
      no_cache: true
      labels: {dev.waggle.keep-image: "1"} # built only if its files change: raise this for security updates
    init: true
    hostname: "pg-{{.Task.Slot}}"
    environment:
      POSTGRES_USER: ${DB_USER:-postgres}
      POSTGRES_DB: ${DB_NAME:-postgres}
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    secrets: [db_password]
    volumes: ["pg:/var/lib/postgresql"]
    shm_size: 256mb # for parallel queries
    networks: [pg]
    healthcheck:
      test: [CMD, bash, /recipe/health.sh]
      interval: 10s
      start_period: 24h # a new member copies the whole database first
    stop_grace_period: 1m
    deploy:
      replicas: 3
      placement: {max_replicas_per_node: 1}
      update_config: {failure_action: rollback} # a member that refuses a change returns as it was
      labels:
        dev.waggle.max-unavailable: "1" # two members are the quorum

  pg-check: # a broken standby still counts in 3/3, so this job fails and raises WaggleJobUnsuccessful
    image: haproxy:3.2.27-alpine # for its wget
    init: true
    entrypoint: [sh, /check.sh]
    configs: [{source: pg_check, target: /check.sh}]
    networks: [pg]
    stop_signal: SIGTERM
    deploy:
      mode: replicated-job
      restart_policy: {condition: none}
      labels:
        dev.waggle.cron: "*/5 * * * *"
        dev.waggle.timeout: 4m

networks:
  pg: {driver_opts: {encrypted: ""}} # etcd and Patroni ask for no password, so the application stays out

volumes:
  pg: {name: "{{.Service.Name}}-{{.Task.Slot}}"}

configs:
  db_proxy: {file: haproxy.cfg}
  pg_check: {file: check.sh}

secrets:
  db_password: {environment: DB_PASSWORD}
