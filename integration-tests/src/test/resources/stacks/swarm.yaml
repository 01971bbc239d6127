# Written for docker stack deploy, with keys that Compose reads in another way.
version: "3.8"

services:
  app:
    image: ${IMAGE}
    command: sleep 86400
    init: true
    restart: "no"
    tmpfs: /scratch
    depends_on: [agent]
    environment: {RELEASE: 1.10, PRICE: $$5}
    ports: ["8130:80"]
    volumes: ["uploads:/data"]
    secrets: [greeting]
    configs: [greeting]
    networks:
      default:
      back: {aliases: [shop]}
    deploy:
      replicas: 2
      update_config: {order: start-first}
      resources:
        limits: {cpus: "0.5", memory: 64M}
  agent:
    image: ${IMAGE}
    command: sleep 86400
    init: true
    deploy: {mode: global}

networks:
  back: {internal: true}
volumes:
  uploads:
secrets:
  greeting: {file: ./greeting.txt}
configs:
  greeting: {file: ./greeting.txt}
