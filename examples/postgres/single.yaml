# One plain PostgreSQL in place of compose.yaml: for Docker Compose, and for the way back.
services:
  db:
    image: postgres:18.7-alpine
    pull_policy: missing # a release does not restart it for a rebuilt image
    shm_size: 256mb # for parallel queries
    environment:
      POSTGRES_USER: ${DB_USER:-postgres}
      POSTGRES_DB: ${DB_NAME:-postgres}
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    secrets: [db_password]
    volumes: ["data:/var/lib/postgresql"]
    healthcheck:
      test: pg_isready -h 127.0.0.1
      interval: 10s
      start_period: 5m

volumes:
  data:

secrets:
  db_password: {environment: DB_PASSWORD}
