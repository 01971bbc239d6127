# Cron jobs that back up a project's data with restic. Copy this directory into the project, and extend them there.
# guides/backup.md in the manual has the lines, and says how to restore.
services:
  # What all jobs have in common.
  job:
    build: {context: ., labels: {dev.waggle.keep-image: "1"}} # built only if its files or arguments change
    environment:
      BACKUP_SERVICE: "{{.Service.Name}}"
      BACKUP_STACK: ${COMPOSE_PROJECT_NAME:-}
      BACKUP_CAN_COPY: "1" # tells `waggle stack restore` that the job has the command copy
      BACKUP_KEEP: --keep-within 2d --keep-daily 14 --keep-weekly 8 --keep-monthly 12
    secrets: [backup]
    deploy:
      mode: replicated-job
      restart_policy: {max_attempts: 3} # a backup is safe to repeat
      labels:
        dev.waggle.timeout: 2h
        # So `waggle stack run --rm SERVICE now` counts as a run of the job.
        dev.waggle.cron.alias: now

  # The volume or bind at /data.
  files:
    extends: {service: job}
    build: {args: {SQLITE: "1"}}
    environment:
      BACKUP_KIND: files
    deploy:
      labels:
        dev.waggle.cron: "40 */6 * * *"
        # Runs the command `verify` on Sundays, between two backups.
        dev.waggle.cron.verify: "55 3 * * 0"
        # Else a stack of docker stack deploy would save an empty volume on another node.
        # For data on a file server, set per-node in your service.
        dev.waggle.volumes: pinned
        dev.waggle.volumes.binds: all

  # What the jobs for the database of the service `db` have in common.
  database:
    extends: {service: job}
    deploy:
      # Else each worker would get the passwords sooner or later.
      placement: {constraints: [node.role == manager]}
      labels:
        dev.waggle.cron: "10 */6 * * *"
        dev.waggle.cron.verify: "25 3 * * 0"

  postgres:
    extends: {service: database}
    environment:
      BACKUP_KIND: postgres

  mysql:
    extends: {service: database}
    build: {args: {IMAGE: "mysql:8.4"}}
    environment:
      BACKUP_KIND: mysql

  mariadb:
    extends: {service: mysql}
    build: {args: {IMAGE: "mariadb:11.8"}}
