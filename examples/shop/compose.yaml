# The project of the tutorial. It reads .env and backup.env.
services:
  web:
    build: site
    x-waggle-site: ${SITE:?set SITE in .env}:8000
    init: true
    healthcheck:
      test: wget -qO /dev/null http://127.0.0.1:8000
      interval: 5s
    deploy:
      replicas: 3
      update_config: {order: start-first, failure_action: rollback}
      rollback_config: {order: start-first}
      labels:
        dev.waggle.rebalance: auto # a machine that was off gets its replica back

  db:
    image: postgres:18.6-alpine
    environment: {POSTGRES_PASSWORD_FILE: /run/secrets/db_password}
    secrets: [db_password]
    volumes: ["data:/var/lib/postgresql"]
    healthcheck:
      test: pg_isready -h 127.0.0.1 -U postgres
      interval: 10s
      start_period: 5m

  backup:
    extends: {file: backup/compose.yaml, service: postgres}
    environment: {POSTGRES_PASSWORD_FILE: /run/secrets/db_password}
    secrets: [db_password]

networks:
  default: {driver_opts: {encrypted: ""}}

volumes:
  data:

secrets:
  db_password: {environment: DB_PASSWORD}
  backup: {file: backup.env}
