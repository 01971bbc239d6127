services:
  web:
    image: busybox:latest
    command: [sh, -c, "echo release $$RELEASE >/tmp/index.html; exec httpd -f -p 8000 -h /tmp"]
    environment: {RELEASE: "${RELEASE:-1}", PASSWORD: 'hidden"}\'}
    logging: {driver: json-file, options: {tag: hidden}}
    networks: [default, web]
    healthcheck: {test: "wget -qO- http://127.0.0.1:8000/", interval: 5s}
    stop_grace_period: 2s
    deploy:
      replicas: 2
      update_config: {order: start-first}
      labels:
        traefik.http.routers.shop.rule: Host(`shop.test`) || Host("WWW.shop.test")
        traefik.http.services.shop.loadbalancer.server.port: 8000
networks:
  web: {external: true}
