services:
  web:
    image: web:1
    volumes: ["cache:/cache"]
    deploy: {replicas: 3}
  agent:
    image: agent:1
    volumes: ["spool:/spool"]
    deploy: {mode: global}
volumes: {cache: {}, spool: {}}
