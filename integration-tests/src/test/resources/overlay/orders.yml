# PostgreSQL and its client on two machines. The file says nothing about networks.
version: "3.8"
services:
  db:
    image: postgres:local
    command:
      - sh
      - -ec
      - |
        initdb -D /data/pg -A trust --no-sync
        echo host all all all trust >>/data/pg/pg_hba.conf
        exec postgres -D /data/pg -k /tmp -h '*' -c jit=off -c shared_buffers=16MB
    deploy:
      placement: {constraints: [node.role == manager]}
  client:
    image: postgres:local
    command: sleep 3600
    stop_signal: SIGKILL
    deploy:
      mode: global
      placement: {constraints: [node.role == worker]}
