services:
  db:
    image: postgres:16
    volumes: ["data:/var/lib/postgresql/data"]
  placed:
    image: redis:7
    volumes: ["cache:/data"]
    deploy:
      placement: {constraints: [node.hostname != n1]}
      update_config: {order: start-first}
  outside:
    image: app:1
    volumes: ["old:/old", "nfs:/nfs"]
volumes:
  data: {}
  cache: {}
  old: {external: true}
  nfs:
    driver_opts: {type: nfs, o: addr=192.0.2.1, device: ":/export"}
