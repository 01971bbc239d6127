# BackupExampleIT adds the manual's lines as the override file.
services:
  db:
    image: postgres:18.7-alpine
    environment: {POSTGRES_PASSWORD_FILE: /run/secrets/db_password}
    secrets: [db_password]
    volumes: ["data:/var/lib/postgresql"]
    healthcheck: {test: pg_isready -h 127.0.0.1, interval: 2s}
  app:
    image: busybox
    command: sleep 100000
    stop_signal: KILL
    volumes: ["uploads:/uploads"]
secrets:
  db_password: {file: db_password}
volumes:
  data:
  uploads:
