# For MysqlBackupIT. Only the database has root's password.
services:
  db:
    image: ${IMAGE}
    environment:
      - ${PREFIX}_DATABASE=my_shop
      - ${PREFIX}_USER=clerk
      - ${PREFIX}_PASSWORD_FILE=/run/secrets/db_password
      - ${PREFIX}_ROOT_PASSWORD=root-word
    secrets: [db_password]
    volumes: ["data:/var/lib/mysql"]
  backup:
    extends: {file: backup/compose.yaml, service: "${KIND}"}
    environment:
      - ${PREFIX}_DATABASE=my_shop
      - ${PREFIX}_USER=clerk
      - ${PREFIX}_PASSWORD_FILE=/run/secrets/db_password
    secrets: [db_password]
    deploy: {labels: {dev.waggle.cron: manual}}
secrets:
  db_password: {file: db_password}
  backup: {file: backup.env}
volumes:
  data:
