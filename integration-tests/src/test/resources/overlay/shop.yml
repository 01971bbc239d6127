# A web server on every machine, its database, and a cache without VIP.
version: "3.8"
x-server: &server
  image: traffic
  command: traffic serve 80
  environment:
    WHO: "{{.Service.Name}} {{.Node.Hostname}} {{.Task.ID}}"
services:
  web:
    <<: *server
    networks: [back, common]
    ports: ["8080:80", "8080:80/udp"]
    healthcheck: {test: nc 127.0.0.1 80 -e true, interval: 2s}
    deploy:
      mode: global
      update_config: {monitor: 1s}
  db:
    <<: *server
    networks:
      common: {aliases: [orders.shop.test]}
    ports: ["8081:80"]
    deploy:
      placement: {constraints: [node.role == manager]}
  cache:
    <<: *server
    networks: [back]
    deploy: {replicas: 2, endpoint_mode: dnsrr}
networks:
  back: {internal: true}
  common: {external: true}
