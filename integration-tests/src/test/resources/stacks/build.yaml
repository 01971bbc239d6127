# Its image is in no registry, and its task runs on another machine than the build.
services:
  app:
    build: ${SOURCES}
    command: sleep 86400
    init: true
    deploy:
      placement:
        constraints: ["node.hostname!=${BUILDER}"]
