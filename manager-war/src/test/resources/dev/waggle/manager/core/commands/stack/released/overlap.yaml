services:
  db:
    image: postgres:16
    volumes: ["data:/data"]
    deploy:
      labels: {dev.waggle.volumes: pinned}
      update_config: {order: start-first}
volumes: {data: {}}
