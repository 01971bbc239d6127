# Like a report each minute, a backup that takes longer than its interval, and a clean-up on each node at night.
version: "3.8"

services:
  report:
    image: busybox
    command: date -u
    deploy:
      mode: replicated-job
      labels:
        dev.waggle.cron: "* * * * *"

  slow:
    image: busybox
    command: sh -c "date -u; sleep 80"
    deploy:
      mode: replicated-job
      labels:
        dev.waggle.cron: "* * * * *"
        dev.waggle.cron.overlap: skip

  nightly:
    image: busybox
    command: echo cleaned
    deploy:
      mode: global-job
      labels:
        - dev.waggle.cron=15 3 * * *
        - dev.waggle.cron.zone=Europe/Berlin
        - dev.waggle.cron.late=3h
