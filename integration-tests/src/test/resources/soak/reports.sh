#!/bin/sh
set -eu
if [ ! -d /data/pg ]; then
  rm -rf /data/new
  initdb -U postgres -D /data/new -A scram-sha-256 --pwfile /run/secrets/db_password
  echo 'host all all all scram-sha-256' >>/data/new/pg_hba.conf
  mv /data/new /data/pg
  sync -f /data
fi
# The keepalives end the sessions of machines that have lost power.
exec postgres -D /data/pg -k /tmp -h '*' -c jit=off -c shared_buffers=16MB -c tcp_keepalives_idle=30
