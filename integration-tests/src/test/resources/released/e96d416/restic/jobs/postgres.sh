# shellcheck shell=bash
# A PostgreSQL database. It reads the same variables as the database's image.
# shellcheck source-path=SCRIPTDIR source=database.sh
. /backup/database.sh
dump_file=postgres.dump

# The database's owner must not choose the functions that the superuser calls.
sql() { PGOPTIONS='-c search_path=pg_catalog' psql -XqAt -v ON_ERROR_STOP=1 "$@"; }

prepare() {
  export named=${POSTGRES_DB:-${POSTGRES_DB_FILE:-${PGDATABASE:-}}}
  PGUSER=$(setting POSTGRES_USER "${PGUSER:-postgres}")
  PGDATABASE=$(setting POSTGRES_DB "${PGDATABASE:-$PGUSER}")
  PGPASSWORD=$(setting POSTGRES_PASSWORD "${PGPASSWORD:-}")
  export PGUSER PGDATABASE PGPASSWORD PGHOST=${PGHOST:-db} PGCONNECT_TIMEOUT=30
  local major
  await pg_isready -q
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

# A job that lacks the POSTGRES_DB of its database would save nothing, and succeed.
require_tables() {
  local others
  others=$(sql -c "select string_agg(datname, ', ') from pg_database
    where not datistemplate and datname not in ('postgres', current_database()) and datname !~ '^(restoring|before_restore)_'
    and not exists (select from pg_class where relkind = 'r' and oid >= 16384)") || exit
  [ -z "$others" ] || die "No backup was taken: the database $PGDATABASE has no tables, and the server also has $others.
Set POSTGRES_DB in this service to the database to back up."
}

dump() {
  [ -n "$named" ] || require_tables
  # restic compresses, and shares more between uncompressed dumps.
  pg_dump --format custom --compress 0
}

# Loads a new database, and then swaps the names in one transaction.
restore() {
  local new=restoring_$2 aside=before_restore_$2 create old swap
  # pg_restore cannot create a database under another name. Take its statements for locale, owner, settings and grants.
  create=$(pg_restore --create --schema "$new" --file - < <(fetch "$1") |
    sed -nE "s/^((CREATE|ALTER|ALTER ROLE .* IN|GRANT .* ON|REVOKE .* ON) DATABASE) (\"[^\"]*\"|[^ ]+)/\1 $new/p")
  sql -c "${create%%$'\n'*}"
  # shellcheck disable=SC2064 # the variable is local
  trap "sql -c 'drop database $new' && echo 'The restore has failed, and has changed nothing.' >&2" EXIT
  fetch "$1" | pg_restore --exit-on-error --dbname "$new"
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
