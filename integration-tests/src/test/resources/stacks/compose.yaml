# Written for docker compose up. Neither the migration nor the app tries twice.
services:
  app:
    image: busybox
    command: sh -c "wget -O /scratch/schema http://db/schema && exec sleep 86400"
    init: true
    restart: "no"
    read_only: true
    tmpfs: /scratch
    volumes: ["./greeting.txt:/etc/greeting:ro"]
    depends_on:
      migrate: {condition: service_completed_successfully}

  migrate:
    image: busybox
    command: sh -c "${READY:-true} && wget -O- http://db/cgi-bin/migrate"
    restart: "no"
    depends_on:
      db: {condition: service_healthy}

  db:
    image: busybox
    command:
      - sh
      - -c
      - |
        mkdir -p /www/cgi-bin
        printf '#!/bin/sh\necho migrated >/www/schema\necho\necho done\n' >/www/cgi-bin/migrate
        chmod +x /www/cgi-bin/migrate
        sleep 5
        exec httpd -f -h /www
    init: true
    healthcheck: {test: pidof httpd, interval: 2s, start_period: 30s}
