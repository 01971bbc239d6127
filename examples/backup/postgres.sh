# shellcheck shell=bash
# A PostgreSQL server. It reads the same variables as the database's image.
# shellcheck disable=SC2154 # backup.sh sets the variables
# shellcheck source-path=SCRIPTDIR source=database.sh
. /backup/database.sh
dump_file=postgres.dump
stand_in='stands for a role of another stack'

# The database's owner must not choose the functions that the superuser calls.
sql() { PGDATABASE=$database PGOPTIONS='-c search_path=pg_catalog' psql -XqAt -v ON_ERROR_STOP=1 "$@"; }

# Asks the server through a database that exists, also after the job's own was dropped.
ask() { sql -d template1 "$@" 2>/dev/null || sql "$@"; }

prepare() {
  PGUSER=$(setting POSTGRES_USER "${PGUSER:-postgres}")
  database=$(setting POSTGRES_DB "${PGDATABASE:-$PGUSER}")
  PGPASSWORD=$(setting POSTGRES_PASSWORD "${PGPASSWORD:-}")
  export PGUSER PGPASSWORD PGHOST=${PGHOST:-db} PGCONNECT_TIMEOUT=30
  local major
  await_host PGHOST "$PGHOST" pg_isready -q
  major=$(ask -c "select current_setting('server_version_num')::int / 10000")
  # A newer pg_dump works, but this server may be unable to load its dump.
  [ "$major" = "$PG_MAJOR" ] || die "The database is PostgreSQL $major, but pg_dump is $PG_MAJOR. Name the image, and deploy:
  x-waggle-backup: {every: 1h, image: \"postgres:$major-alpine\"}
In a service that extends the job, write build: {args: {POSTGRES: \"postgres:$major-alpine\"}}"
}

databases() { ask -c "select datname from pg_database where datname !~ '^template[01]$' and datconnlimit <> -2 order by 1"; }

require_whole() { exists || die "No backup was taken: the server has no database $database. To get it back: $run restore"; }

identity() {
  sql -c "select system_identifier || '-' || oid from pg_control_system(), pg_database where datname = current_database()"
}

present_identity() { identity; }

follow() { sql -d template1 -v name="$database" <<<"comment on database :\"name\" is 'follows the backups of $1'"; }

follows() {
  sql -c "select substring(shobj_description(oid, 'pg_database') from '^follows the backups of (.*)')
    from pg_database where datname = current_database()" | tr ' ' '\n'
}

is_superuser() { [ "$(ask -c 'show is_superuser')" != off ]; }

may_read() {
  [ "$(sql -d template1 -v name="$database" 2>/dev/null <<<"select datallowconn from pg_database where datname = :'name'")" != f ] || return
  is_superuser || [ "$(sql -c "select not exists (select from pg_class where relkind in ('r', 'p', 'm', 'S') and oid >= 16384
      and (row_security_active(oid) or not has_table_privilege(oid, 'select') or not has_schema_privilege(relnamespace, 'usage')))
    and not exists (select from pg_largeobject_metadata where not pg_has_role(lomowner, 'usage'))" 2>/dev/null)" = t ]
}

# The objects of PostgreSQL itself have numbers below 16384.
is_empty() {
  ! exists || [ "$(sql -c "select count(*) from pg_class
    where relkind = 'r' and (oid >= 16384 or relname = 'pg_largeobject') and pg_relation_size(oid) > 0")" = 0 ]
}

# It is 0 only without tables.
size() {
  sql -c "select pg_relation_size('pg_largeobject') + coalesce(sum(pg_relation_size(oid) + 8192), 0) from pg_class where oid >= 16384"
}

# restic compresses, and shares more between uncompressed dumps.
dump() { PGDATABASE=$database pg_dump --format custom --compress 0; }

dump_roles() {
  local options=()
  is_superuser || options=(--no-role-passwords)
  is_superuser || echo "warning: the roles' passwords are not saved: $PGUSER is no superuser." >&2
  pg_dumpall --roles-only --no-security-labels --database "$database" "${options[@]}"
}

# Runs those statements of pg_dumpall that are about a new role. The grantor of a membership may have no such right here.
restore_roles() {
  local present statements
  present=$(ask -c 'select quote_ident(rolname) from pg_roles')
  statements=$(awk 'NR == FNR { present[$0]; next }
    /^\\/ { skip = 0 }
    match($0, /^(CREATE ROLE|ALTER ROLE|COMMENT ON ROLE|GRANT .* TO) /) {
      role = substr($0, RLENGTH + 1)
      match(role, /^(("[^"]*")+|[^ ;]+)/)
      skip = substr(role, 1, RLENGTH) in present
      if (/^GRANT/) sub(/ GRANTED BY .*/, ";")
    }
    !skip' <(echo "$present") - <<<"$roles")
  # A full error would quote a password's hash.
  if sql -d template1 -v VERBOSITY=terse --single-transaction -f - <<<"$statements"; then
    sed -n 's/^CREATE ROLE \(.*\);$/Created the role \1./p' <<<"$statements"
  else
    ! is_superuser || die "Cannot create the missing roles, so nothing was restored."
    echo "warning: $PGUSER may not create the missing roles." >&2
  fi
}

# Prints the names that follow the words $2 in $schema, and that the query $1 does not list.
absent() {
  local name='(("[^"]*")+|[a-z_][a-z0-9_]*)'
  sed -nE "s/^($2) ($name(, $name)*)[ ;].*/\2/p" <<<"$schema" | grep -aoE "$name" | grep -avxFf <(ask -c "$1")
}

# Sets $options, and creates roles, for what this server lacks. A scratch server takes the same way as a new one.
fit_to_server() {
  local schema words role lacking
  schema=$(pg_restore --create --schema-only --file - < <(fetch "$snapshot"))
  if absent "select quote_ident(spcname) from pg_tablespace union select '\"\"'" \
    'SET default_tablespace =|CREATE DATABASE .* TABLESPACE =' >/dev/null; then
    echo "The server lacks a tablespace of $database, so all its tables go to the default one."
    options=(--no-tablespaces)
  fi
  [ -z "$roles" ] || return 0
  lacking=$(for words in 'ALTER .* OWNER TO|ALTER ROLE|ALTER DEFAULT PRIVILEGES FOR ROLE|CREATE USER MAPPING FOR' \
    'GRANT .* TO|ALTER DEFAULT PRIVILEGES .* TO|CREATE POLICY .* TO'; do
    absent "select quote_ident(rolname) from pg_roles union select 'public'" "$words" || true
  done | sort -u)
  [ -n "$lacking" ] || return 0
  if [ -n "$foreign" ] && is_superuser; then
    while IFS= read -r role; do sql -d template1 -c "create role $role; comment on role $role is '$stand_in'"; done <<<"$lacking"
    return
  fi
  # A look at old data creates no role.
  [[ $target == "${original:-$target}" && -z $foreign ]] || { options+=(--no-owner --no-privileges) && return; }
  while IFS= read -r role; do
    ! sql -d template1 -c "create role $role" ||
      echo "The snapshot has no roles, so $role is created without a login. If it needs one: alter role $role login password '...'"
  done <<<"$lacking"
}

restore_server() {
  restore_roles
  restore_databases "$@"
}

# As a superuser, runs the statement $1 for each role that a copy has created.
# Its %I are the role, and the owner of the job's database.
for_stand_ins() {
  is_superuser || return 0
  sql -v statement="$1" -v name="$target" -v mark="$stand_in" "${@:2}" <<'END'
select format(:'statement', rolname, coalesce((select pg_get_userbyid(datdba) from pg_database where datname = :'name'), current_user))
from pg_roles where not rolcanlogin and shobj_description(oid, 'pg_authid') = :'mark' \gexec
END
}

# Gives the copy $1 to the owner of the job's database, with all that belongs to roles which this stack lacks.
take_over() {
  for_stand_ins 'reassign owned by %I to %I' -d "$1"
  for_stand_ins 'alter role %I nosuperuser' -d "$1"
  sql -d "$1" -v name="$target" <<<"select format('alter database $1 owner to %s', datdba::regrole) from pg_database where datname = :'name' \\gexec"
}

# Loads a new database, and then swaps the names in one transaction.
restore_database() {
  local new=restoring_$now aside=before_restore_$now create old='' swap options=() only='' followed
  [ "$database" = "$target" ] || aside+=_$database
  fit_to_server
  if [ -n "$foreign" ]; then
    aside=waggle_before_copy_$database
    sql -d template1 -v aside="$aside" <<<'set client_min_messages = error; drop database if exists :"aside" with (force)'
    # This stack's repository is out of reach. Its last backup has the present identity, or one that this follows.
    followed=$(! exists || { identity && follows; } | sed -n 1,100p | tr '\n' ' ')
    # These have passwords for other servers.
    only=$(pg_restore --list < <(fetch "$snapshot") | grep -avE '^[0-9; ]+ (USER MAPPING|SUBSCRIPTION) ')
  fi
  # pg_restore cannot create a database under another name. Take its statements for locale, owner, settings and grants.
  create=$(pg_restore "${options[@]}" --create --schema "$new" --file - < <(fetch "$snapshot") |
    sed -nE "s/^((CREATE|ALTER|ALTER ROLE .* IN|GRANT .* ON|REVOKE .* ON) DATABASE) ((\"[^\"]*\")+|[^ ]+)/\1 $new/p")
  # pg_restore does not apply that option to the database itself.
  [ "${options[0]:-}" != --no-tablespaces ] || create=$(sed '1s/ TABLESPACE = .*/;/' <<<"$create")
  sql -d template1 -c "${create%%$'\n'*}"
  # shellcheck disable=SC2064 # the variable is local
  trap "${foreign:+for_stand_ins \"alter role %I nosuperuser\" -d template1;}
    sql -d template1 -c 'drop database $new with (force)' && echo \"The restore of \$database has failed, and has not changed it.\" >&2" EXIT
  # Only a superuser may own an event trigger or a foreign-data wrapper.
  [ -z "$foreign" ] || for_stand_ins 'alter role %I superuser' -d template1
  fetch "$snapshot" | pg_restore "${options[@]}" ${only:+--use-list /dev/fd/3} --exit-on-error --dbname "$new" 3<<<"$only"
  sql -d "$new" -c "analyze; $(tail -n +2 <<<"$create")"
  [ -z "$foreign" ] || take_over "$new"
  [ -z "$foreign" ] || database=$new follow "${followed//[^0-9 -]/}"
  old=$(sql -d template1 -v name="$database" <<<"select oid from pg_database where datname = :'name'")
  sql -d template1 -v name="$database" -v aside="$aside" --single-transaction -f - <<<"
    ${old:+alter database :\"name\" rename to :\"aside\";} alter database $new rename to :\"name\";" &
  swap=$!
  # The rename holds off new sessions, and waits five seconds for the others to end.
  while [ -n "$old" ] && kill -0 "$swap" 2>/dev/null; do
    sql -d template1 -o /dev/null -c "select pg_terminate_backend(pid) from pg_stat_activity where datid = $old" || break
    sleep 0.2
  done
  wait "$swap"
  trap - EXIT
  echo "Restored $database.${old:+ Its former data is in the database ${aside:0:63}: drop that when you no longer need it.}"
}

# No variable may lead to the real server. This one has no port, and gets no secret.
start_scratch() {
  unset "${!PG@}"
  export PGHOST=/scratch PGUSER=waggle_verify
  chown postgres /scratch
  env -i "$(command -v su)" postgres -s /bin/sh -c "cd /scratch && export PATH='$PATH' &&
    initdb -D data -U $PGUSER -A trust -E UTF8 --no-locale --no-sync && pg_ctl -D data -l log -w start -o \"-h '' -k /scratch \
      -c fsync=off -c wal_level=minimal -c max_wal_senders=0 -c max_wal_size=128MB -c max_parallel_workers=0\"" &>/scratch/out ||
    die "$(cat /scratch/out /scratch/log)"
}

count_rows() {
  sql <<'END'
set statement_timeout = 0;
select format('select count(*) || %L from only %s', ' ' || oid::regclass, oid::regclass)
from pg_class where relkind = 'r' and oid >= 16384 order by oid::regclass::text \gexec
END
}
