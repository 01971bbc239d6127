# Tells an upload's size and the client's address, and echoes what follows an upgrade to a WebSocket.
services:
  web:
    image: busybox:latest
    command: [nc, -ll, -p, "8000", -e, sh, /talk.sh]
    init: true
    environment: {RELEASE: "${RELEASE:-1}"}
    configs: [{source: talk, target: /talk.sh}]
    networks: [web]
    healthcheck: {test: "wget -qO- http://127.0.0.1:8000/", interval: 5s}
    deploy:
      update_config: {order: start-first}
      labels:
        traefik.http.routers.talk.rule: Host(`talk.test`)
        traefik.http.services.talk.loadbalancer.server.port: 8000
networks:
  web: {external: true}
configs:
  talk:
    content: |
      status=200
      while read -r name value _ && [ $${#name} -gt 1 ]; do
        value=$$(echo "$$value" | tr -d '\r,')
        case $$name in
          GET) [ "$$value" != /fail ] || status=500 ;;
          Content-Length:) length=$$value ;;
          X-Forwarded-For:) client=$$value ;;
          Upgrade:) status=101 ;;
        esac
      done
      if [ $$status = 101 ]; then
        printf 'HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n'
        while read -r line && [ "$$line" != bye ]; do echo "release $$RELEASE heard $$line"; done
      else
        printf 'HTTP/1.0 %s OK\r\n\r\n%s bytes from %s\n' $$status "$$(head -c "$${length:-0}" | wc -c)" "$$client"
      fi
