# The stack "shop", whose jobs wrote these repositories. ReleasedResticIT deploys it with the present jobs.
x-mysql: &mysql {MYSQL_DATABASE: shop, MYSQL_USER: clerk, MYSQL_PASSWORD: word}
x-by-hand: &by-hand {labels: {dev.waggle.cron: manual}}

services:
  db:
    image: postgres:18.6-alpine
    environment: &postgres {POSTGRES_DB: shop, POSTGRES_PASSWORD: word}
  mysql:
    image: mysql:8.4
    environment: {<<: *mysql, MYSQL_ROOT_PASSWORD: root-word}
  mariadb:
    image: mariadb:11.8
    environment: {<<: *mysql, MYSQL_ROOT_PASSWORD: root-word}
  web:
    image: alpine
    command: sleep 99999
    volumes: ["uploads:/uploads:ro"] # a writer would have to stop for each restore

  backup:
    extends: {file: backup/compose.yaml, service: postgres}
    environment: *postgres
    deploy: *by-hand
  backup-mysql:
    extends: {file: backup/compose.yaml, service: mysql}
    environment: {<<: *mysql, MYSQL_HOST: mysql}
    secrets: [{source: mysql, target: backup}]
    deploy: *by-hand
  backup-mariadb:
    extends: {file: backup/compose.yaml, service: mariadb}
    environment: {<<: *mysql, MYSQL_HOST: mariadb}
    secrets: [{source: mysql, target: backup}]
    deploy: *by-hand
  backup-uploads:
    extends: {file: backup/compose.yaml, service: files}
    volumes: ["uploads:/data"]
    secrets: [{source: files, target: backup}]
    deploy: *by-hand

volumes:
  uploads:

secrets:
  backup: {file: postgres.env}
  mysql: {file: mysql.env}
  files: {file: files.env}
