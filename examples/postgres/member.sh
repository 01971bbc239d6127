#!/bin/bash
# One member. etcd and PostgreSQL share a volume, so they are lost together or not at all.
set -euo pipefail
me=$HOSTNAME url=http://$HOSTNAME:2380 home=/var/lib/postgresql/etcd state=existing strict=
read -r one other <<<"$(printf 'pg-%s\n' 1 2 3 | grep -vx "$me" | xargs)"
get() { curl -fsm 3 "http://$1"; }
ctl() { etcdctl --endpoints "$one:2379,$other:2379" "$@"; }

# Succeeds when a member without data may start. Only three empty members found a cluster: two would outvote the data.
may_start() {
  local members id
  if ! members=$(get "$one:2380/members" || get "$other:2380/members"); then
    get "$one:8009" >/dev/null && get "$other:8009" >/dev/null && state=new
    return
  fi
  case $(jq -r --arg url "$url" '.[] | select(.peerURLs[0] == $url) |
    if .clientURLs then "lost" elif .name then "founder" else "added" end' <<<"$members") in
    founder) state=new ;;
    added) ;;
    lost) id=$(ctl member list | grep -F "$url" | cut -d, -f1) && ctl member remove "$id" && false ;;
    *) ctl member add "$me" --peer-urls "$url" && false ;;
  esac
}

# A member refuses a change by ending, which fails the deploy. It does so only while the other two can serve.
bash /recipe/password.sh "$one" "$other"
if pg_isready -qh "$one" && pg_isready -qh "$other"; then strict=--strict; fi

if [ ! -d $home/member/wal ]; then
  echo "$me has no data. It waits for a cluster with a quorum, or for two other empty members."
  python3 -m http.server -d "$(mktemp -d)" 8009 &>/dev/null & # says "I am empty"
  until may_start; do sleep 2; done
  kill $!
fi

etcd --name "$me" --data-dir $home --log-level error --auto-compaction-retention 1h --snapshot-count 5000 \
  --heartbeat-interval 200 --election-timeout 2000 \
  --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls "$url" \
  --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$me:2379" \
  --initial-cluster "$me=$url,$one=http://$one:2380,$other=http://$other:2380" --initial-cluster-state $state &
etcd=$!
# A new cluster has no version, and then 3.0.0 until all members have answered. Patroni would crash, or keep the wrong API.
echo "$me waits for etcd. That takes two members, and all three at the first start."
until get 127.0.0.1:2379/version 2>/dev/null | grep -E '"etcdcluster":"(3\.[1-9]|[4-9])' >/dev/null; do
  kill -0 $etcd
  sleep 1
done

# This comes before PostgreSQL's start, so an update also brings the settings that need a restart.
until python3 /recipe/settings.py $strict; do
  case $? in
    3) kill $etcd; exit 1 ;; # refused
    4) kill -0 $etcd; sleep 1 ;; # no quorum yet
    *) break ;;
  esac
done

password=$(<"$POSTGRES_PASSWORD_FILE")
# The API is announced by address. Patroni caches a peer's name for ten minutes, and would elect nobody meanwhile.
address=$(hostname -i)
start_patroni() { # it reads patroni.yml, and then project.yml if a project mounts one
  PATRONI_NAME=$me PATRONI_RESTAPI_CONNECT_ADDRESS=$address:8008 PATRONI_POSTGRESQL_CONNECT_ADDRESS=$me:5432 \
    PATRONI_POSTGRESQL_DATA_DIR=$PGDATA PATRONI_SUPERUSER_USERNAME=$POSTGRES_USER PATRONI_SUPERUSER_PASSWORD=$password \
    PATRONI_REPLICATION_USERNAME=$POSTGRES_USER PATRONI_REPLICATION_PASSWORD=$password patroni /recipe &
  patroni=$! deadline=$((SECONDS + ${PATIENCE:-120}))
}
start_patroni
bash /recipe/heal.sh &

# Patroni stops first, because it needs etcd to hand over. etcd survives a kill, so it gets only 5 s.
trap 'set +e; kill $patroni; wait $patroni; kill $etcd; timeout 5 tail -s 0.2 --pid $etcd -f /dev/null' EXIT
trap 'exit 0' TERM

check_both() { kill -0 $etcd; kill -0 $patroni; }
# Patroni opens its port before it touches PostgreSQL, so until then it may begin again. etcd stays, for the others' quorum.
while get 127.0.0.1:8008/liveness >/dev/null; [ $? = 7 ]; do # 7: refused
  check_both
  if ((SECONDS > deadline)); then
    echo "Patroni is stuck at its start on $me. It begins again."
    kill -KILL $patroni
    wait $patroni || true
    start_patroni
  fi
  sleep 1
done
check_both # wait misses a process that has ended before
wait -n $etcd $patroni
