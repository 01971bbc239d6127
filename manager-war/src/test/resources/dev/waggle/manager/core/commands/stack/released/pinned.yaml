services:
  db:
    image: postgres:16
    volumes: ["data:/data"]
    deploy:
      labels: {dev.waggle.volumes: pinned}
  shards:
    image: redis:7
    volumes: ["shard:/data"]
    deploy:
      replicas: 2
      labels: {dev.waggle.volumes: pinned}
volumes:
  data: {}
  shard: {name: "{{.Service.Name}}-{{.Task.Slot}}"}
