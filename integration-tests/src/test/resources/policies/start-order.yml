# Like an app that needs its database and a migration, and does not try twice.
version: "3.8"

services:
  app:
    image: busybox
    command: sh -c "wget -qO- http://db:5432/schema | grep -qx ${RELEASE:-1} || exit 1; mkdir -p /www; echo release ${RELEASE:-1} >/www/index.html; exec httpd -f -p 80 -h /www"
    ports:
      - 8124:80
    stop_grace_period: 1s
    deploy:
      replicas: 2
      labels:
        dev.waggle.depends-on: db, migrate
      restart_policy:
        condition: none

  migrate:
    image: busybox
    command: sh -c "sleep 5; [ ${FAIL:-0} = 0 ] && wget -qO- http://db:5432/cgi-bin/set?${RELEASE:-1}"
    deploy:
      mode: replicated-job
      labels:
        dev.waggle.depends-on: db
      restart_policy:
        condition: none

  db:
    image: busybox
    command:
      - sh
      - -c
      - |
        mkdir -p /www/cgi-bin
        printf '#!/bin/sh\necho "$$QUERY_STRING" >/www/schema\necho\necho migrated\n' >/www/cgi-bin/set
        chmod +x /www/cgi-bin/set
        sleep 10
        exec httpd -f -p 5432 -h /www
    healthcheck:
      test: ["CMD", "pidof", "httpd"]
      interval: 2s
      start_period: 30s
    stop_grace_period: 1s
