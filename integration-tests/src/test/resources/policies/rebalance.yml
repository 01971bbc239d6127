# Like a web shop whose third machine comes back.
version: "3.8"

services:
  web:
    image: busybox
    command: sh -c "mkdir -p /www; hostname >/www/index.html; exec httpd -f -p 80 -h /www"
    ports:
      - 8120:80
    healthcheck:
      test: ["CMD", "wget", "-qO-", "http://127.0.0.1/"]
      interval: 2s
    stop_grace_period: 2s
    deploy:
      replicas: 6
      labels:
        dev.waggle.rebalance: auto

  plain:
    image: busybox
    command: sleep 86400
    stop_grace_period: 1s
    deploy:
      replicas: 3

  store:
    image: busybox
    command: sleep 86400
    volumes:
      - files:/data
    stop_grace_period: 1s
    deploy:
      replicas: 3

volumes:
  files:
