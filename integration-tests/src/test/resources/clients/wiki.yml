# Short and long forms side by side. The mounts are not in the order that `service update` gives them.
version: "3.8"

x-quick: &quick
  image: busybox
  stop_signal: SIGKILL

services:
  web:
    <<: *quick
    command:
      - sh
      - -c
      - |
        echo $$EDITION $$(cat /motto /run/secrets/key) >/www/index.html
        exec httpd -f -h /www
    environment:
      EDITION: ${EDITION:-first}
      NODE: "{{.Node.Hostname}}"
    ports:
      - "8080:80"
      - {target: 80, published: 8081, protocol: udp}
      - 8082-8083:8082-8083
    volumes:
      - uploads:/uploads
      - {type: volume, source: pages, target: /pages, read_only: true}
      - {type: tmpfs, target: /www}
    secrets:
      - {source: key, uid: "33", mode: 0400}
    configs:
      - {source: motto, target: /motto}
    extra_hosts: {mail: 192.0.2.2, backup: 192.0.2.1}
    ulimits:
      nofile: {soft: 512, hard: 1024}
      core: 0
    networks:
      default:
      back:
        aliases: [www]
    deploy:
      labels: [tier=front]
      resources:
        limits: {cpus: "0.5", memory: 64M}

networks:
  back:
    internal: true
    ipam:
      config:
        - subnet: 10.77.0.0/24

volumes:
  uploads:
  pages:

secrets:
  key:
    file: ./word.txt

configs:
  motto:
    file: ./word.txt
