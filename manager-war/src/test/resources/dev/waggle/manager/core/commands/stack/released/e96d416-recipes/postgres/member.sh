#!/bin/bash
# One member. etcd and PostgreSQL share a volume, so they are lost together or not at all.
set -euo pipefail
me=$HOSTNAME url=http://$HOSTNAME:2380 home=/var/lib/postgresql/etcd state=existing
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
# Patroni crashes if it meets a new cluster that has not yet agreed on its version.
until get 127.0.0.1:2379/version 2>/dev/null | jq -e '.etcdcluster | test("^[0-9]")' >/dev/null; do
  kill -0 $etcd
  sleep 1
done

password=$(<"$POSTGRES_PASSWORD_FILE")
# The API is announced by address. Patroni caches a peer's name for ten minutes, and would elect nobody meanwhile.
address=$(hostname -i)
PATRONI_NAME=$me PATRONI_RESTAPI_CONNECT_ADDRESS=$address:8008 PATRONI_POSTGRESQL_CONNECT_ADDRESS=$me:5432 \
  PATRONI_POSTGRESQL_DATA_DIR=$PGDATA PATRONI_SUPERUSER_USERNAME=$POSTGRES_USER PATRONI_SUPERUSER_PASSWORD=$password \
  PATRONI_REPLICATION_USERNAME=$POSTGRES_USER PATRONI_REPLICATION_PASSWORD=$password patroni /recipe/patroni.yml &
patroni=$!
bash /recipe/heal.sh &

# Patroni stops first, because it needs etcd to hand over. etcd survives a kill, so it gets only 5 s.
trap 'set +e; kill $patroni; wait $patroni; kill $etcd; timeout 5 tail -s 0.2 --pid $etcd -f /dev/null' EXIT
trap 'exit 0' TERM
wait -n $etcd $patroni
