services:
  names:
    image: busybox:latest
    command: [sh, -c, "touch /tmp/index.html; exec httpd -f -h /tmp"]
    networks: [web]
    deploy:
      labels:
        traefik.http.routers.names.rule: Host(`blocked.test`) || Host(`late.test`) || Host(`nat.test`)
        traefik.http.routers.invalid.rule: Host(`*.shop.test`) || Host(`--help`)
        dev.waggle.site.check: waggle-check.shop.test=off # only this name's certificate is tested
        traefik.http.services.names.loadbalancer.server.port: 80
  old:
    image: busybox:latest
    deploy:
      replicas: 0
      labels:
        traefik.http.routers.old.rule: Host(`a.test`, `b.test`)
  apart:
    image: busybox:latest
    deploy:
      replicas: 0
      labels:
        traefik.http.routers.apart.rule: Path(`/apart`)
        traefik.http.services.apart.loadbalancer.server.port: 80
  astray:
    image: busybox:latest
    networks: [web]
    deploy:
      replicas: 0
      labels:
        traefik.docker.network: proxy
        traefik.http.routers.astray.rule: Path(`/astray`)
        traefik.http.services.astray.loadbalancer.server.port: 80
  misplaced:
    image: busybox:latest
    labels:
      traefik.http.routers.misplaced.rule: Host(`c.test`)
    deploy: {replicas: 0}
networks:
  web: {external: true}
