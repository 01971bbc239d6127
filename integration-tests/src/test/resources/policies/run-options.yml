# Like a browser for tests, a bridge to a USB stick and a builder of images.
version: "3.8"

services:
  browser:
    image: busybox
    command: sh -c "df -k /dev/shm; grep NoNewPrivs /proc/self/status; exec sleep 86400"
    stop_grace_period: 1s
    deploy:
      labels:
        dev.waggle.run: --shm-size ${SHM:-256m} --security-opt no-new-privileges

  stick:
    image: busybox
    command: sh -c "head -c 1 /dev/stick >/dev/null && echo device works; exec sleep 86400"
    stop_grace_period: 1s
    deploy:
      labels:
        dev.waggle.run: --device /dev/zero:/dev/stick:r

  builder:
    image: busybox
    command: sleep 86400
    stop_grace_period: 1s
    deploy:
      mode: global
      labels:
        dev.waggle.run: --privileged
