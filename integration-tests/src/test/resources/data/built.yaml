x-built: &built
  build: .
  command: sleep 100000
  stop_signal: SIGKILL
services:
  web:
    <<: *built
    deploy: {mode: global}
  db:
    <<: *built
    volumes: ["data:/data"]
  tool:
    <<: *built
    profiles: [tools]
    command: sh -c 'echo tool >>/data/rows'
    volumes: ["data:/data"]
volumes:
  data:
