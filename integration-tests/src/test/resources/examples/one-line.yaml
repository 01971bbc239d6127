# A site with x-waggle-site. The variables make the usual mistakes.
services:
  web:
    image: busybox:latest
    x-waggle-site: ${SITE:-blog.test}:${PORT:-8000}
    command:
      - sh
      - -ec
      - |
        mkdir /tmp/cgi-bin
        printf '#!/bin/sh\nprintf "HTTP/1.0 %s\\r\\n\\r\\n"' "$$STATUS" >/tmp/cgi-bin/index.cgi
        chmod +x /tmp/cgi-bin/index.cgi
        sleep $$DELAY
        exec httpd -f -p 8000 -h /tmp
    environment: {RELEASE: "${RELEASE:-1}", STATUS: "${STATUS:-200 OK}", DELAY: "${DELAY:-0}"}
    stop_grace_period: 1s
    deploy:
      labels: {dev.waggle.site.grace: "${GRACE:-60s}"}
