# web asks stock by its name for each request. office shares only ingress with web.
x-server: &server
  image: busybox
  init: true
  command:
    - sh
    - -c
    - |
      mkdir -p /www/cgi-bin
      echo "$$PAGE" >/www/index.html
      printf '%s\n' '#!/bin/sh' 'printf "GET / HTTP/1.0\r\n\r\n" | nc stock 80' >/www/cgi-bin/stock
      chmod +x /www/cgi-bin/stock
      exec httpd -f -h /www

services:
  web:
    <<: *server
    environment: [PAGE=web]
    ports: ["8080:80"]
    networks: [front]
    healthcheck:
      test: [CMD, test, -e, /www/index.html]
      interval: 2s
    deploy:
      replicas: 2
  stock:
    <<: *server
    environment: [PAGE=in stock]
    networks: [front]
  office:
    <<: *server
    environment: [PAGE=office]
    ports: ["8081:80", "81:80"]
    networks: [back]

networks:
  front:
  back:
