services:
  db:
    image: postgres:16
    volumes: ["/srv/db:/data", "/etc/localtime:/etc/localtime:ro"]
  web:
    image: web:1
    volumes: [{type: bind, source: /srv/uploads, target: /uploads}]
    deploy: {replicas: 2}
  agent:
    image: agent:1
    volumes: ["/var/run/docker.sock:/var/run/docker.sock"]
    deploy: {mode: global}
