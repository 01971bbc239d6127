services:
  db:
    image: postgres:16
    volumes: ["./data:/data", "../backups:/backups"]
  proxy:
    image: proxy:1
    volumes: ["./empty.json:/acme.json", "./proxy.conf:/etc/proxy.conf:ro"]
  web:
    image: web:1
    volumes: [{type: bind, source: ./html, target: /html, read_only: true}]
    deploy: {replicas: 2}
