services:
  app:
    image: busybox
    command: sleep 100000
    stop_grace_period: 1s
    volumes: [pages:/data]

volumes:
  pages:
