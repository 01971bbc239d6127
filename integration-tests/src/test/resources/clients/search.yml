# Laid over wiki.yml. The docker command merges ports in no fixed order.
version: "3.8"

services:
  web:
    ports: ["82"]
  search:
    image: busybox
    command: sleep 3600
    stop_signal: SIGKILL
    environment: [B=2, A=1]
    networks: [back]
    deploy:
      mode: global
      endpoint_mode: dnsrr
