services:
  db:
    image: postgres:16
    volumes: ["data:/data"]
    deploy:
      labels: {dev.waggle.volumes: pinned}
  backup:
    image: backup:1
    volumes: ["data:/data:ro"]
    deploy:
      mode: replicated-job
      labels: {dev.waggle.cron: "@yearly"}
  admin:
    image: admin:1
    volumes: ["data:/data"]
  readers:
    image: web:1
    volumes: ["data:/data:ro"]
    deploy: {replicas: 2}
volumes: {data: {}}
