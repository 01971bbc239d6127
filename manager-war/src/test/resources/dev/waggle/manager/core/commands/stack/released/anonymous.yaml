services:
  db:
    image: postgres:16
    volumes: [/var/lib/postgresql/data]
  web:
    image: web:1
    volumes: [{type: volume, target: /cache}]
    deploy: {replicas: 2}
