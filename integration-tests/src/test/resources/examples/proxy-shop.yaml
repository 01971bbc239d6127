# ProxyGuideIT adds each of the guide's blocks as the override file.
services:
  web:
    image: busybox:latest
    command: [sh, -c, "httpd -f -p 8000 -h /www & trap 'kill $$!; while pidof index.cgi; do sleep 1; done; sleep 1; exit' TERM; wait"]
    environment: {RELEASE: "${RELEASE:-1}"}
    configs: [{source: page, target: /www/cgi-bin/index.cgi, mode: 0755}]
    x-waggle-site: shop.example.com:8000
    healthcheck: {test: "netstat -ltn | grep -q :8000", interval: 2s}
    deploy: {update_config: {order: start-first}}
  appliance:
    profiles: [others]
    image: haproxy:3.2.27-alpine
    configs: [{source: appliance, target: /usr/local/etc/haproxy/haproxy.cfg}]
    secrets: [appliance]
  etcd:
    profiles: [others]
    image: postgres:18-trixie # for its etcd
    entrypoint: [etcd, --data-dir=/tmp/etcd, "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://etcd:2379"]
configs:
  page:
    content: |
      #!/bin/sh
      case $$QUERY_STRING in seconds=*) sleep "$${QUERY_STRING#*=}" ;; esac
      printf 'Content-Type: text/plain\n\nShop\n'
  appliance:
    content: |
      global
        maxconn 50
      frontend app
        mode http
        timeout client 9s
        bind :8443 ssl crt /run/secrets/appliance
        http-request return status 200 content-type text/plain string Appliance
secrets:
  appliance: {file: appliance.pem}
