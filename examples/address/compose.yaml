# One task claims the floating address for its machine. Only a quorum of managers can move that task.
# A project has it with   include: [waggle:address]
# It reads ADDRESS and HCLOUD_TOKEN from .env. guides/address.md in the manual has the steps.
services:
  claim:
    build: # every manager stores a built image, so a failover needs no registry
      context: .
      pull: ${PULL_BASE:-true}
      labels: {dev.waggle.keep-image: "1"} # built only if its files change: raise this for security updates
    init: true
    network_mode: host
    cap_add: [NET_ADMIN] # to add the address to the machine
    environment:
      ADDRESS: ${ADDRESS:?set ADDRESS in .env to the floating address}
      SERVER: "{{.Node.Hostname}}"
      HCLOUD_ENDPOINT: ${HCLOUD_ENDPOINT:-https://api.hetzner.cloud/v1}
      HCLOUD_TOKEN_FILE: /run/secrets/token
    secrets: [token]
    # It claims once: a task that is cut off keeps running, and must not take the address back.
    command: [sh, -ec, "python3 -u /claim.py; touch /tmp/claimed; exec sleep 2147483647"]
    healthcheck:
      test: "[ -e /tmp/claimed ]"
      interval: 10s
      start_period: 5m
    deploy:
      # Else each worker would get the token sooner or later.
      placement: {constraints: [node.role == manager]}
      update_config: {order: start-first, failure_action: rollback}
      rollback_config: {order: start-first}

secrets:
  token: {environment: HCLOUD_TOKEN}
