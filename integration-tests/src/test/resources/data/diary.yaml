services:
  app:
    image: notes:local # has VOLUME /data
    command: sh -c 'echo $RELEASE >>/data/releases; exec sleep 100000'
    stop_grace_period: 1s
