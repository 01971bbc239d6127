# Like an app that gets a release each day from a registry behind a password.
version: "3.8"

services:
  app:
    image: ${IMAGE:-busybox}
    command: sleep 86400
    stop_grace_period: 1s
    deploy:
      mode: global

secrets:
  login:
    file: ${LOGIN:?a file that holds USER:PASSWORD}
    labels:
      dev.waggle.registry: ${REGISTRY:?the host and port of your registry}
      dev.waggle.on-change: replace
