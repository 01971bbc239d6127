services:
  web:
    image: docker.io/library/nginx
    entrypoint: /bin/run -v
    command: serve "a b" 'c\d' e\ f ""
    environment: {A: 1, A-B: x, UNSET: null}
    labels: [tier=front, bare]
    hostname: "w{{.Task.Slot}}"
    user: "10:20"
    working_dir: /srv
    init: false
    tty: true
    stdin_open: true
    read_only: true
    isolation: default
    stop_signal: SIGINT
    stop_grace_period: 1m1.5s
    cap_add: [net_admin, CAP_CHOWN]
    cap_drop: [chown, MKNOD]
    dns: 10.0.0.2
    dns_search: [b.test, a.test]
    extra_hosts: ["z:10.0.0.1", "a=[::1]"]
    sysctls: {net.core.somaxconn: 1024}
    ulimits: {nproc: 0, memlock: {soft: 1, hard: -1}}
    logging: {driver: local, options: {max-file: 3, tag: null}}
    healthcheck: {test: exit 0, interval: 1s, timeout: 500ms, retries: 2, start_period: 1h, start_interval: 2s}
    ports: ["90-91:80-81/udp", "70-71:70", {target: 22, published: 22, mode: host}]
    networks: {front: {aliases: [www, web], driver_opts: {a: 1}}, outer: null}
    volumes:
      - data:/data/:nocopy
      - kept:/kept:ro
      - /anonymous
      - /srv//x/:/x:ro,rslave
      - {type: tmpfs, target: /t, tmpfs: {size: 4096}}
      - {type: volume, source: nfs, target: /n, volume: {subpath: a}}
    secrets: [vault, {source: key, target: k, uid: "1", gid: "2", mode: 0440}]
    configs: [page]
    deploy:
      replicas: 0
      labels: {version: 1.10}
      update_config: {delay: 2s, monitor: 3s, max_failure_ratio: 0.3, failure_action: rollback}
      rollback_config: {parallelism: 0, order: start-first}
      restart_policy: {delay: 0s, window: 1m, max_attempts: 2}
      placement: {constraints: [node.role == worker], preferences: [{spread: node.labels.zone}], max_replicas_per_node: 1}
      resources:
        limits: {cpus: ".5", memory: 1.1GiB, pids: 9}
        reservations: {memory: 20M, generic_resources: [{discrete_resource_spec: {kind: gpu, value: 1}}]}
  job:
    image: index.docker.io/library/a/b:1
    restart: on-failure:3
    dns: []
    extra_hosts: {b: 10.0.0.1, b1: 10.0.0.2}
    healthcheck: {disable: true, interval: 1s}
    credential_spec: {file: a.json}
    deploy: {mode: replicated-job, replicas: 2, resources: {limits: {}}}
  agent:
    image: localhost:5000/agent
    cap_drop: [all, KILL]
    networks: [outside]
    deploy: {mode: global, endpoint_mode: dnsrr}
networks:
  front: {attachable: true, internal: true, driver_opts: {encrypted: ""}, ipam: {config: [{subnet: 10.9.0.0/24}]}}
  outer: {external: true, name: another}
  outside: {external: {name: host}}
  unused:
volumes:
  data:
  kept: {external: true}
  nfs: {name: shared, labels: {a: b}, driver_opts: {type: nfs}}
secrets:
  key: {file: f.txt, labels: {a: b}}
  vault: {driver: vault, driver_opts: {path: a}}
configs:
  page: {file: f.txt, name: index, template_driver: golang}
