services:
  web:
    build: .
    command: sleep 100000
    stop_signal: SIGKILL
    deploy:
      placement:
        constraints: [node.labels.web == yes]
