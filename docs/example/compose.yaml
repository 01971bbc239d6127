# A stack to try: waggle stack deploy. Then deploy it with GREETING=moin, or break it with
# MIGRATION=false. It has no network, port or secret of its own, so that it also runs without
# root and without an engine, as plain processes.
name: example

services:
  migrate:
    image: alpine
    command: [sh, -c, "echo migrating; ${MIGRATION:-true}"]
    network_mode: host
    restart: "no"

  greeter:
    image: alpine
    command: [sh, -c, "trap exit TERM; while :; do echo $$GREETING; sleep 1; done"]
    network_mode: host
    environment:
      GREETING: ${GREETING:-hello}
    depends_on:
      migrate: {condition: service_completed_successfully}
    deploy:
      replicas: 2
