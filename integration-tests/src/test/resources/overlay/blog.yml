# Has a db as the shop has, on the same network.
version: "3.8"
services:
  db:
    image: traffic
    command: traffic serve 80
    environment:
      WHO: "{{.Service.Name}} {{.Node.Hostname}} {{.Task.ID}}"
    networks: [default, common]
    ports: ["8082:80"]
    deploy:
      placement: {constraints: [node.role == worker]}
networks:
  common: {external: true}
