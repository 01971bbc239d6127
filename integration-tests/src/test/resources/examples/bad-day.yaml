# A shop on three machines. Files in the volume of db switch maintenance on, and make the worker crash.
x-busybox: &busybox
  image: busybox:latest
  init: true
  stop_grace_period: 2s
x-staying: &staying
  placement: {constraints: [node.labels.goes != true]}
  update_config: {monitor: 2s}
  rollback_config: {monitor: 2s}
  restart_policy: {delay: 1s}

services:
  db:
    <<: *busybox
    command: [sh, -c, "echo ${COMPOSE_PROJECT_NAME} >/data/owner; exec httpd -f -p 5432 -h /data"]
    volumes: ["${DATA:-rows}:/data"]
    deploy: *staying
  web:
    <<: *busybox
    x-waggle-site: ${COMPOSE_PROJECT_NAME}.test:8000
    command:
      - sh
      - -ec
      - |
        mkdir /tmp/cgi-bin
        cat >/tmp/cgi-bin/index.cgi <<END
        #!/bin/sh
        wget -qO /dev/null http://db:5432/maintenance && status="503 Maintenance" || status="$$STATUS"
        printf 'HTTP/1.0 %s\r\n\r\nrelease %s\n' "\$$status" $$RELEASE
        END
        chmod +x /tmp/cgi-bin/index.cgi
        exec httpd -f -p 8000 -h /tmp
    environment: {RELEASE: "${RELEASE:-0}", STATUS: "${STATUS:-200 OK}"}
    depends_on: [db]
    deploy:
      <<: *staying
      labels: {dev.waggle.site.grace: 15s}
  worker:
    <<: *busybox
    command: [sh, -c, "until wget -qO /dev/null http://db:5432/broken; do sleep 2; done; exit 7"]
    deploy: *staying
  members:
    <<: *busybox
    command: [sleep, 1d]
    deploy: {replicas: 3, placement: {max_replicas_per_node: 1}}
  cache:
    <<: *busybox
    command: [sh, -c, "touch /data/entry; exec sleep 1d"]
    volumes: ["cache:/data"]
    deploy: {placement: {constraints: [node.labels.cache == true]}}

networks:
  default: {name: inside, external: true}
volumes:
  rows:
  old-rows:
  new-rows:
  cache:
