services:
  reader:
    image: traffic
    command: sleep 9999
    stop_grace_period: 1s
    deploy: {replicas: 2}
    volumes: [{type: cluster, source: "group:g", target: /d, read_only: true}]
