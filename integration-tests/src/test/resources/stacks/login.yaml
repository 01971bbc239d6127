# Merged into another file, it lets the swarm use a private registry.
secrets:
  login:
    file: ${LOGIN}
    labels:
      dev.waggle.registry: ${REGISTRY}
