# shellcheck shell=bash
# A MySQL or MariaDB database. It reads the same variables as the database's image, and needs rights on that database
# only. So the identity is the comment of a table there, and a restore cannot load a second database.
# shellcheck source-path=SCRIPTDIR source=database.sh
. /backup/database.sh
dump_file=mysql.sql
export before_replace='Stop the application, which would meet an empty database. '
export service run flavor database user password marker=waggle_backup flag=waggle_restoring

option() {
  local fallback
  fallback=$(setting "MYSQL_$1" '') && setting "MARIADB_$1" "$fallback"
}

# Runs a client program, whose names in MySQL and in MariaDB are $1 and $2. The password goes through a pipe.
client() {
  local program=$1 escaped=${password//\\/\\\\}
  [ "$flavor" = mysql ] || program=$2
  "$program" --defaults-extra-file=<(printf '[client]\npassword="%s"\n' "${escaped//\"/\\\"}") \
    --host="${MYSQL_HOST:-db}" --user="$user" --default-character-set=utf8mb4 "${@:3}"
}

# The binary mode turns off the client's own commands, such as `system`.
sql() {
  client mysql mariadb --batch --raw --skip-column-names --binary-mode --max-allowed-packet=1G --connect-timeout=30 \
    --init-command='set lock_wait_timeout = 60' "$@"
}

query() { sql --database="$database" -e "$1"; }

# Prints the tag of the images that have this version, such as mariadb:11.8.
series() {
  [[ $1 =~ ([0-9]+\.[0-9]+)\.[0-9] ]]
  if [[ $1 == *MariaDB* ]]; then echo "mariadb:${BASH_REMATCH[1]}"; else echo "mysql:${BASH_REMATCH[1]}"; fi
}

prepare() {
  local server own advice='Give this service the variables and networks of the database.'
  flavor=mysql
  ! command -v mariadb >/dev/null || flavor=mariadb
  database=$(option DATABASE)
  [ -n "$database" ] || die "Set MYSQL_DATABASE or MARIADB_DATABASE to the database to back up."
  password=$(option ROOT_PASSWORD)
  [ -n "$password" ] || user=$(option USER)
  [ -z "${user:-}" ] || password=$(option PASSWORD)
  user=${user:-root}
  own=$(series "$("$flavor" --version)")
  await client mysqladmin mariadb-admin --connect-timeout=5 ping
  server=$(sql -e 'select version()') || die "Cannot log in as $user with the client of $own. $advice
If the database has another version, name its image: build: {args: {IMAGE: \"NAME:TAG\"}}"
  server=$(series "$server")
  # Another version's dump may fail, or this server may be unable to load it.
  [ "$server" = "$own" ] || die "The database is $server, but the dump program is of $own. Add to this service:
  build: {args: {IMAGE: \"$server\"}}"
}

# Gives the database this identity, unless it has one. The application can write an identity, so it is not taken as SQL.
mark() { query "create table if not exists $marker (id int primary key) comment '${1//[^0-9a-f-]/}'"; }

comment_of() {
  query "select table_comment from information_schema.tables where table_schema = database() and table_name = '$1'"
}

identity() {
  # Even a needless `create` would wait for locks.
  comment_of "$marker" | grep . || { mark "$(cat /proc/sys/kernel/random/uuid)" && comment_of "$marker"; }
}

require_whole() {
  local former
  former=$(comment_of "$flag")
  [ -z "$former" ] || die "No backup was taken: a restore is running or was interrupted, so the database is incomplete.
Repeat an interrupted restore, with --replace."
}

# A killed restore may have left no database at all.
create() { sql -e "create database if not exists \`${database//\`/\`\`}\`"; }

is_empty() {
  local probes rows
  create && probes=$(query "select concat('select 1 from \`', replace(table_name, '\`', '\`\`'), '\` limit 1;')
    from information_schema.tables where table_schema = database() and table_type not in ('VIEW', 'SEQUENCE')") &&
    rows=$(sql --database="$database" <<<"$probes") || exit
  [ -z "$rows" ]
}

# The dump does not name its database, so that it can be loaded into another.
dump() {
  local options=(--single-transaction --routines --events --hex-blob --no-tablespaces --max-allowed-packet=1G)
  [ "$flavor" = mariadb ] || options+=(--set-gtid-purged=OFF)
  query "select concat('ALTER DATABASE CHARACTER SET ', @@character_set_database, ' COLLATE ', @@collation_database, ';')" &&
    client mysqldump mariadb-dump "${options[@]}" --ignore-table="$database."{"$marker","$flag"} -- "$database"
}

# Only root may create views, triggers, routines and events for others. No line of rows begins like these.
adopt() {
  # shellcheck disable=SC2016 # the quotes of SQL
  [ "$user" = root ] || set -- -e '/^(\/\*!500(03|13) |\/\*!50106 |CREATE DEFINER=)/s/DEFINER=`[^`]*`@`[^`]*`/DEFINER=CURRENT_USER/'
  LC_ALL=C sed -E -e '' "$@"
}

# Replaces the database with a snapshot, or with nothing. Its users keep their rights. Until all is loaded, a table
# says so. Its comment $2 is the way back: the former identity, and the snapshot of the former data.
load() {
  sql -e "drop database if exists \`${database//\`/\`\`}\`" && create &&
    query "create table $flag (id int primary key) comment '${2//[^0-9a-f\/-]/}'" &&
    { [ -z "$1" ] || fetch "$1" | adopt | sql --database="$database"; } && query "drop table $flag"
}

# Reads the whole snapshot. With a binary log, MySQL's default, only root may create triggers and functions. Then
# another user could load neither the snapshot nor the former data.
check() {
  local count
  count=$(fetch "$1" | { LC_ALL=C grep -acE '^(/\*!50003 CREATE\*/|CREATE DEFINER=[^ ]* FUNCTION )' || true; }) ||
    die "Cannot read a MySQL or MariaDB dump from this snapshot, so nothing was restored."
  count=$(query "select @@log_bin and not @@log_bin_trust_function_creators and ($count
    or exists (select 1 from information_schema.triggers where trigger_schema = database())
    or exists (select 1 from information_schema.routines where routine_schema = database() and routine_type = 'FUNCTION'))")
  [[ $user == root || $count == 0 ]] || die "$user may not create triggers and functions, so nothing was restored.
Give this service MYSQL_ROOT_PASSWORD, or start the database with --log-bin-trust-function-creators."
}

restore() {
  local old count former aside='' present='former data'
  create
  check "$1"
  count=$(query 'select count(*) from information_schema.processlist where db = database() and id <> connection_id()')
  [ "$count" = 0 ] || die "The database is in use, so nothing was restored. Stop its clients: waggle stack stop SERVICE"
  old=$(identity)
  former=$(comment_of "$flag")
  [ -z "$former" ] || present='incomplete database that an interrupted restore has left'
  count=$(query "select (select count(*) from information_schema.tables where table_schema = database())
    + (select count(*) from information_schema.routines where routine_schema = database())
    + (select count(*) from information_schema.events where event_schema = database())")
  if [ "$count" != 1 ]; then
    save "$old" --host "before_restore_$2" --tag "$old" ||
      die "Cannot set the present data aside, so nothing was restored. To give that data up, drop the database."
    aside=$(service=before_restore_$2 newest id)
    echo "The $present is in the snapshot ${aside:0:8}. When you no longer need it:
  $run restic forget --prune ${aside:0:8}"
  fi
  if [ -n "$former" ]; then
    # The application can write this comment.
    [[ $former =~ ^([0-9a-f-]*)/([0-9a-f]*)$ ]] || die "The table $flag is damaged, so nothing was restored. Drop it."
    old=${BASH_REMATCH[1]} aside=${BASH_REMATCH[2]}
    [ -z "$aside" ] || echo "The data from before that restore is in the snapshot ${aside:0:8}."
  fi
  if ! load "$1" "$old/$aside"; then
    load "$aside" "$old/$aside" && mark "$old" && die "The restore has failed. The database has its former data again."
    die "The restore has failed, and the database may be incomplete. Mend the cause, and restore with --replace."
  fi
  echo "Restored $database."
}
