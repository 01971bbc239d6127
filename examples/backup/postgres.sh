# shellcheck shell=bash
# A PostgreSQL database. It reads the same variables as the database's image.
export what=database

# Prints the variable, or the file that NAME_FILE names, or the default.
setting() {
  local file=$1_FILE
  if [ -n "${!file:-}" ]; then cat "${!file}"; else printf %s "${!1:-$2}"; fi
}

# The database's owner must not choose the functions that the superuser calls.
sql() { PGOPTIONS='-c search_path=pg_catalog' psql -XqAt -v ON_ERROR_STOP=1 "$@"; }

prepare() {
  PGUSER=$(setting POSTGRES_USER "${PGUSER:-postgres}")
  PGDATABASE=$(setting POSTGRES_DB "${PGDATABASE:-$PGUSER}")
  PGPASSWORD=$(setting POSTGRES_PASSWORD "${PGPASSWORD:-}")
  export PGUSER PGDATABASE PGPASSWORD PGHOST=${PGHOST:-db} PGCONNECT_TIMEOUT=30
  local major end=$((SECONDS + 60))
  until pg_isready -q || ((SECONDS > end)); do sleep 2; done
  major=$(sql -c "select current_setting('server_version_num')::int / 10000")
  # A newer pg_dump works, but this server may be unable to load its dump.
  [ "$major" = "$PG_MAJOR" ] || die "The database is PostgreSQL $major, but pg_dump is $PG_MAJOR. Add to this service:
  build: {args: {POSTGRES: \"postgres:$major-alpine\"}}"
}

identity() {
  sql -c "select system_identifier || '-' || oid from pg_control_system(), pg_database where datname = current_database()"
}

# The objects of PostgreSQL itself have numbers below 16384.
is_empty() {
  [ "$(sql -c "select count(*) from pg_class where relkind = 'r' and oid >= 16384 and pg_relation_size(oid) > 0")" = 0 ]
}

# restic compresses, and shares more between uncompressed dumps. The database may have been replaced since its check.
dump() { pg_dump --format custom --compress 0 && [ "$(identity)" = "$1" ]; }

# Unlike with a pipe, restic stores no snapshot if the command fails.
save() {
  export -f dump identity sql
  with_lock backup "${@:2}" --stdin-filename postgres.dump --stdin-from-command -- bash -c 'dump "$@"' - "$1"
}

# Loads a new database, and then swaps the names in one transaction.
restore() {
  local new=restoring_$2 aside=before_restore_$2 create old swap
  # pg_restore cannot create a database under another name. Take its statements for locale, owner, settings and grants.
  create=$(pg_restore --create --schema "$new" --file - < <(restic --no-lock dump "$1" /postgres.dump) |
    sed -nE "s/^((CREATE|ALTER|ALTER ROLE .* IN|GRANT .* ON|REVOKE .* ON) DATABASE) (\"[^\"]*\"|[^ ]+)/\1 $new/p")
  sql -c "${create%%$'\n'*}"
  # shellcheck disable=SC2064 # the variable is local
  trap "sql -c 'drop database $new' && echo 'The restore has failed, and has changed nothing.' >&2" EXIT
  restic --no-lock dump "$1" /postgres.dump | pg_restore --exit-on-error --dbname "$new"
  sql -d "$new" -c analyze -c "${create#*$'\n'}"
  old=$(identity)
  sql -d template1 -v name="$PGDATABASE" --single-transaction -f - <<<"
    alter database :\"name\" rename to $aside; alter database $new rename to :\"name\";" &
  swap=$!
  # The rename holds off new sessions, and waits five seconds for the others to end.
  while kill -0 "$swap" 2>/dev/null; do
    sql -d template1 -o /dev/null -c "select pg_terminate_backend(pid) from pg_stat_activity where datid = ${old##*-}" || break
    sleep 0.2
  done
  wait "$swap"
  trap - EXIT
  echo "Restored $PGDATABASE. Its former data is in the database $aside: drop that when you no longer need it."
}
