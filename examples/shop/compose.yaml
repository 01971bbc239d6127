# The project of the tutorial. It reads .env.
services:
  web:
    build: site
    x-waggle-site: ${SITE:?set SITE in .env}:8000
    init: true
    environment: &database {PGHOST: db, PGUSER: postgres, POSTGRES_PASSWORD_FILE: /run/secrets/db_password}
    secrets: [db_password]
    depends_on:
      migrate: {condition: service_completed_successfully}
    healthcheck:
      test: wget -qO /dev/null http://127.0.0.1:8000/health
      interval: 5s
      start_period: 1m
    deploy:
      replicas: 3
      update_config: {order: start-first, failure_action: rollback}
      rollback_config: {order: start-first}
      labels:
        dev.waggle.rebalance: auto # a machine that was off gets its replica back

  migrate: # a job, because web waits for its end
    build: site
    command: [python3, migrate.py]
    init: true
    environment: *database
    secrets: [db_password]
    depends_on:
      db: {condition: service_healthy}

  db:
    image: postgres:18.7-alpine
    x-waggle-backup: ${BACKUP:-off} # an interval such as 1h, which needs backup.env
    pull_policy: missing # a release does not restart it for a rebuilt image
    shm_size: 256mb # for parallel queries
    environment: {POSTGRES_PASSWORD_FILE: /run/secrets/db_password}
    secrets: [db_password]
    volumes: ["data:/var/lib/postgresql"]
    healthcheck:
      test: pg_isready -h 127.0.0.1 -U postgres
      interval: 10s
      start_period: 5m

networks:
  default: {driver_opts: {encrypted: ""}}

volumes:
  data:

secrets:
  db_password: {environment: DB_PASSWORD}
