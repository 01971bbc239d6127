# The project of `make soak`: proxy -> app -> cache and db. A cron job writes to reports.
include:
  - path: [../../../../../examples/postgres/compose.yaml, on-managers.yaml]

x-health: &health {interval: 30s, timeout: 30s, start_period: 3m, start_interval: 2s}
x-rolling: &rolling {order: start-first, parallelism: 3}
x-sql: &sql
  image: ${REGISTRY}/db:1
  entrypoint: [sh, -c, 'PGPASSWORD=$$(cat /run/secrets/db_password) exec psql -U postgres "$$@"', psql]
  environment: {PGCONNECT_TIMEOUT: 15}
  secrets: [db_password]

services:
  proxy:
    image: ${REGISTRY}/proxy:1
    command: nginx -e stderr -c /etc/shop.conf
    stop_signal: SIGQUIT
    ports: ["8080:8080"]
    configs: [{source: proxy, target: /etc/shop.conf}]
    networks: [front, web]
    healthcheck: {<<: *health, test: [CMD, wget, -qO-, "http://127.0.0.1:8080/health"]}
    deploy:
      mode: global
      update_config: *rolling
      labels:
        traefik.http.routers.shop.rule: Host(`shop.test`)
        traefik.http.services.shop.loadbalancer.server.port: 8080

  app:
    build: {context: app, network: none, args: {BUILD: "${BUILD}"}}
    command: gunicorn --bind :8000 --threads 4 --timeout 120 --chdir /srv ${MODULE:-app}:serve
    secrets: [db_password, token]
    networks: [front, default]
    depends_on:
      cache: {condition: service_healthy}
      migrate: {condition: service_completed_successfully}
    healthcheck: {<<: *health, test: [CMD, wget, -qO-, "http://127.0.0.1:8000/health"]}
    deploy:
      update_config: *rolling
      resources: {reservations: {cpus: "0.03"}}
      labels:
        dev.waggle.rebalance: auto
        dev.waggle.autoscale: 5-7
        dev.waggle.autoscale.cpu: 70%
        dev.waggle.autoscale.down-after: 30s

  cache:
    image: ${REGISTRY}/cache:1
    command: [redis-server, --save, "", --protected-mode, "no", --hz, "1"]
    healthcheck: {<<: *health, test: [CMD, redis-cli, ping]}
    deploy: {update_config: *rolling}

  reports: # a single PostgreSQL, which Docker Compose runs first
    image: ${REGISTRY}/db:1
    command: sh /srv/reports.sh
    stop_signal: SIGINT
    volumes: ["data:/data", "./reports.sh:/srv/reports.sh:ro"]
    secrets: [db_password]
    healthcheck: {<<: *health, test: [CMD, pg_isready, -h, 127.0.0.1, -U, postgres]}

  migrate:
    <<: *sql
    command: [-h, db, -c, create table if not exists numbered (n bigint primary key)]
    depends_on:
      db: {condition: service_healthy}
    deploy:
      mode: replicated-job
      restart_policy: {condition: on-failure, max_attempts: 3}

  tick:
    <<: *sql
    command: [-h, reports, -c, insert into ticks default values]
    deploy:
      mode: replicated-job
      labels: {dev.waggle.cron: "* * * * *"}

networks:
  front:
  web: {external: true}
volumes:
  data:

secrets:
  token: {environment: TOKEN}
  login:
    file: ${LOGIN}
    labels:
      dev.waggle.registry: ${REGISTRY}

configs:
  proxy:
    content: |
      daemon off;
      pid /tmp/nginx.pid;
      events {}
      http {
        access_log off;
        client_body_temp_path /tmp/body;
        proxy_temp_path /tmp/proxy;
        fastcgi_temp_path /tmp/fastcgi;
        uwsgi_temp_path /tmp/uwsgi;
        scgi_temp_path /tmp/scgi;
        resolver 127.0.0.11 ipv6=off;
        server {
          listen 8080;
          location = /health { return 200; }
          location / {
            # With a variable nginx looks the name up again and again. It never retries.
            set $$app app;
            proxy_pass http://$$app:8000;
            proxy_next_upstream off;
            proxy_connect_timeout 15s;
            add_header X-Page ${PAGE};
          }
        }
      }
