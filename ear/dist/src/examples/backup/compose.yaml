# Cron jobs that back up a project's data with restic. Copy this directory into the project, and extend them there.
# backup.md in the manual has the lines, and says how to restore.
services:
  # The volume at /data.
  files:
    build: .
    environment:
      BACKUP_KIND: files
      BACKUP_SERVICE: "{{.Service.Name}}"
      BACKUP_KEEP: --keep-within 2d --keep-daily 14 --keep-weekly 8 --keep-monthly 12
    secrets: [backup]
    deploy:
      mode: replicated-job
      labels:
        dev.waggle.cron: "40 */6 * * *"
        dev.waggle.timeout: 2h

  # The database of the service `db`.
  postgres:
    extends: {service: files}
    environment:
      BACKUP_KIND: postgres
    deploy:
      # Else each worker would get the passwords sooner or later.
      placement: {constraints: [node.role == manager]}
      labels:
        # Another minute, because two jobs must not create the repository at once.
        dev.waggle.cron: "10 */6 * * *"
