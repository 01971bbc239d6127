#!/usr/bin/env bash
# Fills an empty Docker swarm of two nodes, and prints its answers as one JSON object by path.
# DOCKER_HOST names the manager's socket. Both engines need the image busybox.
set -euo pipefail
fill() {
  local manager worker
  manager=$(docker node ls -q -f role=manager) worker=$(docker node ls -q -f role=worker)
  docker swarm update --task-history-limit 2 --dispatcher-heartbeat 20s --cert-expiry 720h
  docker node update --label-add zone=a "$manager"
  docker node update --label-add zone=b --label-add disk=ssd "$worker"
  echo y | docker network rm ingress
  while docker network inspect ingress; do sleep 1; done
  sleep 5
  docker network create -d overlay --ingress --subnet 10.90.0.0/22 -o com.docker.network.driver.mtu=1400 front
  docker network create -d overlay --attachable -o encrypted --subnet 10.91.0.0/24 --ip-range 10.91.0.128/25 \
    --gateway 10.91.0.254 vault
  docker network create -d overlay --subnet 10.92.0.0/24 --subnet 10.93.0.0/24 double
  docker network create -d bridge --scope swarm --subnet 172.28.0.0/24 -o com.docker.network.bridge.enable_icc=false lan
  docker network create -d bridge --scope swarm --subnet 172.29.0.0/24 idle
  echo '{}' | docker config create account -
  printf 'x' | docker secret create -l "owner=Zoë's team" --template-driver golang token -
  docker stack deploy --resolve-image never -c - shop <<'YAML'
version: "3.8"
services:
  web:
    image: busybox
    command: httpd -f -p 80 -h /www
    environment: {PASSWORD: hunter2, ZONE: eu}
    configs: [{source: page, target: /www/index.html}]
    ports: ["8080:80", "81"]
    deploy: {replicas: 3}
  db:
    image: busybox
    command: sleep 86400
    volumes: ["data:/data"]
    secrets: [{source: token, target: key}]
    deploy: {placement: {constraints: [node.role == manager]}}
volumes: {data: {}}
secrets: {token: {external: true}}
configs: {page: {file: ./page.html}}
YAML
  create() { docker service create -d --no-resolve-image --name "$@"; }
  create agent --mode global --network host busybox sleep 86400
  create pinned --constraint "node.id==$worker" --network vault --network lan busybox sleep 86400
  create migrate --mode replicated-job --replicas 2 busybox true
  create sweep --mode global-job busybox true
  create once --restart-condition none busybox true
  create wide --replicas 0 --network double busybox true
  create private --replicas 0 --credential-spec config://account registry.example.com/team/app:1
  # As docker-py sent networks before API 1.44: beside the task template.
  api /v1.41/services/create -H 'Content-Type: application/json' -d '{"Name":"legacy","Networks":[{"Target":"vault"}],
    "TaskTemplate":{"ContainerSpec":{"Image":"busybox","Args":["sleep","86400"]}}}'
  until [[ $(docker service ps once shop_db pinned --format '{{.CurrentState}}' | grep -cE 'Running|Complete') == 3 ]]; do sleep 1; done
}
api() { curl -gsS --fail --unix-socket "${DOCKER_HOST#unix://}" "http://docker$1" "${@:2}"; }
cd "$(mktemp -d)"
echo shop >page.html
fill >&2
{
  api /info | jq '{"/info": {Swarm}}'
  for path in '/services?status=true' /nodes /networks /networks/{bridge,host}'?scope=swarm' /configs /secrets; do
    api "$path" | jq --arg path "$path" '{($path): .}'
  done
  for id in $(docker service inspect -f '{{.ID}}' shop_db pinned); do
    path="/tasks?filters=$(jq -rn --arg id "$id" '{service: {($id): true}} | tojson | @uri')"
    api "$path" | jq --arg path "$path" '{($path): .}'
  done
} | jq -acs 'add | del(.. | .TLSInfo?, .Plugins?)'
