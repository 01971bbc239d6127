# A project that was written for one machine. It has no label and no constraint.
x-service: &service
  restart: unless-stopped
  environment:
    RELEASE: ${RELEASE:-1}

services:
  db:
    <<: *service
    image: postgres:local
    volumes: [data:/data]
    healthcheck:
      test: [CMD, pg_isready]
      interval: 2s
      start_period: 3m
    deploy:
      update_config: {order: start-first}
      rollback_config: {order: start-first}
  backup:
    image: busybox
    command: sh -c 'cat /data/pg/base/5/* | strings | grep -oE "row-[0-9]+-end"; true'
    volumes: [data:/data:ro]
    restart: on-failure
    depends_on:
      db: {condition: service_healthy}
    deploy:
      mode: replicated-job
  uploads:
    <<: *service
    image: busybox
    command: sleep 100000
    stop_grace_period: 1s
    volumes: [./uploads:/data]
  notes:
    <<: *service
    image: notes:local # has VOLUME /data
    command: sleep 100000
    stop_grace_period: 1s

volumes:
  data:
