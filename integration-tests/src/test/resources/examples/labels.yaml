# A site with Traefik's own labels. The variables make the usual mistakes.
services:
  web:
    image: busybox:latest
    command: [sh, -c, "echo wiki >/tmp/index.html; exec httpd -f -p 8000 -h /tmp"]
    networks: [default, "${NETWORK:-web}"]
    stop_grace_period: 1s
    deploy:
      labels:
        - traefik.http.${ROUTERS:-routers}.${NAME:-wiki}.rule=Host(`wiki.test`)
        - traefik.http.services.${NAME:-wiki}.loadbalancer.server.port=${PORT:-8000}
        - dev.waggle.site.grace=20s
networks:
  web: {external: true}
  other:
