# Like a first try with a slip in it.
version: "3.8"

services:
  job:
    image: busybox
    command: "true"
    labels:
      - ${CONTAINER_LABEL:-team=shop}
    deploy:
      mode: replicated-job
      labels:
        - ${LABEL:-dev.waggle.crom=@daily}
