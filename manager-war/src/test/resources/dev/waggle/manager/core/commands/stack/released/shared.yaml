services:
  init:
    image: app:1
    volumes: ["files:/files"]
    deploy: {mode: replicated-job}
  app:
    image: app:1
    volumes: ["files:/files"]
  web:
    image: web:1
    volumes: ["files:/files:ro"]
    deploy: {replicas: 2}
volumes: {files: {}}
