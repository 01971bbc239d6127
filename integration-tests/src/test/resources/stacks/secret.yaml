# Like an app with a password. With READY=false it ends at once.
services:
  app:
    image: ${IMAGE:-busybox}
    command: sh -c "${READY:-true} || { echo no database; exit 7; }; exec sleep 86400"
    init: true
    secrets: [password]
    deploy:
      placement:
        constraints: ["node.role==${ROLE:-manager}"]

secrets:
  password:
    environment: PASSWORD
