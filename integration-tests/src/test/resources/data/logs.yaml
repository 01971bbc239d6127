# One replica of web on each machine. The second fails an order in the first release.
services:
  web:
    image: busybox
    command:
      - sh
      - -c
      - |
        trap 'echo "release $$RELEASE of replica $$SLOT stops" >&2; exit' TERM
        echo "release $$RELEASE of replica $$SLOT serves"
        [ "$$RELEASE.$$SLOT" != 1.2 ] || cat <<END
        ERROR payment failed for order 1234
        java.net.SocketTimeoutException: Read timed out
            at shop.Payments.charge(Payments.java:88)
            at shop.Checkout.submit(Checkout.java:41)
        INFO order 1235 is paid
        END
        sleep 86400 & wait
    environment: {RELEASE: "${RELEASE}", SLOT: "{{.Task.Slot}}"}
    deploy:
      replicas: ${REPLICAS:-3}
      placement: {max_replicas_per_node: 1}
      update_config: {parallelism: 0, monitor: 1s}

  mail:
    profiles: [mail]
    image: busybox
    command: sh -c "echo mail for order 1234 is sent; exec sleep 86400"
    init: true

  report:
    profiles: [mail]
    image: busybox
    command: echo the report lacks order 1234
    deploy: {mode: replicated-job}

  # On each machine 3 MB that no compression shrinks.
  chatty:
    profiles: [chatty]
    image: busybox
    command: sh -c "echo chat ${RELEASE} begins; head -c 3000000 /dev/urandom | base64; echo chat ${RELEASE} ends; exec sleep 86400"
    init: true
    deploy:
      mode: global
      update_config: {parallelism: 0, monitor: 1s}
