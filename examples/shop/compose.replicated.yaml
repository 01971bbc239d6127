# The same project with PostgreSQL on three machines. Choose it in .env:   COMPOSE_FILE=compose.replicated.yaml
# If compose.yaml has taken orders already, follow the steps of guides/failover.md in the manual.
include: [waggle:postgres]

services:
  web:
    extends: {file: compose.yaml, service: web}
  migrate:
    extends: {file: compose.yaml, service: migrate}
  db:
    x-waggle-backup: ${BACKUP:-off}

networks:
  default: {driver_opts: {encrypted: ""}}
