# Like a database on a machine's own disk, with a backup beside it.
version: "3.8"

services:
  db:
    image: busybox
    command: sh -c "[ -s /data/index.html ] || cat /proc/sys/kernel/random/uuid >/data/index.html; exec httpd -f -p 80 -h /data"
    volumes:
      - data:/data
    ports:
      - 8126:80
    stop_grace_period: 1s
    deploy:
      labels:
        dev.waggle.volumes: pinned

  backup:
    image: busybox
    command: cat /data/index.html
    volumes:
      - data:/data:ro
    deploy:
      mode: replicated-job
      labels:
        dev.waggle.volumes: pinned
        dev.waggle.cron: manual

volumes:
  data:
