# The released version deploys this. The store appends what /cgi-bin/write?NUMBER gets, and serves all its files.
services:
  store:
    image: busybox
    command: sh -c "mkdir /cgi-bin && cp /write /cgi-bin && chmod +x /cgi-bin/write && exec httpd -f -p 8080 -h /"
    stop_grace_period: 1s
    ports: ["8090:8080"]
    volumes: ["data:/data"]
    configs: [write]
    secrets: [release]
    deploy:
      labels: {dev.waggle.volumes: pinned}
  tick:
    image: busybox
    command: sh -c "echo $$TASK >>/data/runs"
    environment: {TASK: "{{.Task.ID}}"}
    volumes: ["data:/data"]
    deploy:
      mode: replicated-job
      labels: {dev.waggle.volumes: pinned, dev.waggle.cron: "* * * * *"}
configs:
  write:
    content: |
      #!/bin/sh
      echo "$$QUERY_STRING" >>/data/writes && printf 'Content-Type: text/plain\r\n\r\nstored'
secrets: {release: {environment: RELEASE}}
volumes: {data: {}}
