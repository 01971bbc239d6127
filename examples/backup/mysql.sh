# shellcheck shell=bash
# A MySQL or MariaDB server. It reads the same variables as the database's image, and needs rights on its own database
# only. So the identity is the comment of a table there, and a restore cannot load a second database and swap them.
# shellcheck disable=SC2154 # backup.sh sets the variables
# shellcheck source-path=SCRIPTDIR source=database.sh
. /backup/database.sh
dump_file=mysql.sql
export before_replace='Stop the application, which would meet an empty database. '
export service run flavor=mysql user password host=${MYSQL_HOST:-db} marker=waggle_backup flag=waggle_restoring
! command -v mariadb >/dev/null || flavor=mariadb

option() {
  local fallback
  fallback=$(setting "MYSQL_$1" '') && setting "MARIADB_$1" "$fallback"
}

# Runs a client program, whose names in MySQL and in MariaDB are $1 and $2. The password goes through a pipe.
client() {
  local program=$1 escaped=${password//\\/\\\\}
  [ "$flavor" = mysql ] || program=$2
  "$program" --defaults-extra-file=<(printf '[client]\npassword="%s"\n' "${escaped//\"/\\\"}") \
    --host="$host" ${socket:+"$socket"} --user="$user" --default-character-set=utf8mb4 "${@:3}"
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
  database=$(option DATABASE)
  [ -n "$database" ] || die "Set MYSQL_DATABASE or MARIADB_DATABASE to the database to back up."
  password=$(option ROOT_PASSWORD)
  [ -n "$password" ] || user=$(option USER)
  [ -z "${user:-}" ] || password=$(option PASSWORD)
  user=${user:-root}
  own=$(series "$("$flavor" --version)")
  await_host MYSQL_HOST "$host" client mysqladmin mariadb-admin --connect-timeout=5 ping
  server=$(sql -e 'select version()') || die "Cannot log in as $user with the client of $own. $advice
If the database has another version, name its image in x-waggle-backup: {every: 1h, image: \"NAME:TAG\"}"
  server=$(series "$server")
  # Another version's dump may fail, or this server may be unable to load it.
  [ "$server" = "$own" ] || die "The database is $server, but the dump program is of $own. Name the image, and deploy:
  x-waggle-backup: {every: 1h, image: \"$server\"}
In a service that extends the job, write build: {args: {IMAGE: \"$server\"}}"
}

databases() { sql -e 'show databases' | sed -E '/^(mysql|sys|(information|performance)_schema)$/d'; }

is_superuser() { [ "$user" = root ]; }

may_read() { is_superuser || dump --no-data &>/dev/null; }

# Gives the database the identity $1, unless it has one, and notes whose snapshots it follows. The application can write
# both, so they are not taken as SQL.
mark() { query "create table if not exists $marker (id int primary key comment '${2//[^0-9a-f-]/}') comment '${1//[^0-9a-f-]/}'"; }

follow() { query "drop table if exists $marker" && mark "$(cat /proc/sys/kernel/random/uuid)" "$1"; }

follows() { query "select column_comment from information_schema.columns where table_schema = database() and table_name = '$marker'"; }

comment_of() {
  query "select table_comment from information_schema.tables where table_schema = database() and table_name = '$1'"
}

present_identity() { comment_of "$marker"; }

# Even a needless `create` would wait for locks.
identity() { present_identity | grep . || { mark "$(cat /proc/sys/kernel/random/uuid)" '' && present_identity; }; }

require_whole() {
  local former
  exists || die "No backup was taken: $user sees no database $database. If it was dropped: $run restore"
  former=$(comment_of "$flag")
  [ -z "$former" ] || die "No backup was taken: a restore is running or was interrupted, so the database is incomplete.
Repeat an interrupted restore, with --replace."
}

# It is 0 only without tables, or if a restore was interrupted.
size() {
  query "select if(sum(table_name = '$flag'), 0, coalesce(sum(coalesce(data_length + index_length, 0) + 16384), 0))
    from information_schema.tables where table_schema = database() and table_name <> '$marker'"
}

# A killed restore may have left no database at all.
create() { sql -e "create database if not exists \`${database//\`/\`\`}\`"; }

# Runs, for each table, the statement that the expression $1 gives. `name` is the table's name in quotes.
for_each_table() {
  query "select $1 from (select table_name as plain, concat('\`', replace(table_name, '\`', '\`\`'), '\`') as name
    from information_schema.tables where table_schema = database() and table_type not in ('VIEW', 'SEQUENCE')) t order by name" |
    sql --database="$database"
}

is_empty() {
  local rows
  exists || return 0
  rows=$(for_each_table "concat('select 1 from ', name, ' limit 1;')") || exit
  [ -z "$rows" ]
}

count_rows() { for_each_table "concat('select count(*), ', quote(plain), ' from ', name, ';')"; }

# The dump does not name its database, so that it can be loaded into another.
dump() {
  local options=(--single-transaction --routines --events --hex-blob --no-tablespaces --max-allowed-packet=1G "$@")
  [ "$flavor" = mariadb ] || options+=(--set-gtid-purged=OFF)
  query "select concat('ALTER DATABASE CHARACTER SET ', @@character_set_database, ' COLLATE ', @@collation_database, ';')" &&
    client mysqldump mariadb-dump "${options[@]}" --ignore-table="$database."{"$marker","$flag"} -- "$database"
}

# Prints a statement a line, each with a comment that names its account. Roles are first, because users name them.
dump_roles() {
  local accounts key kind name hex='set print_identified_with_as_hex = on;'
  [ "$flavor" = mysql ] || hex=''
  is_superuser || echo "warning: $user may not see all databases. To save the whole server, give the job root's password." >&2
  accounts=$(accounts 2>/dev/null) || return
  while read -r key kind name; do
    {
      if [ "$kind" = role ]; then echo "CREATE ROLE $name"; else sql -e "$hex show create user $name"; fi &&
        # MariaDB adds the grants of the account's roles.
        sql -e "show grants for $name" | { grep -aF -e " TO $name" -e " FOR $name" || true; }
    } | sed "s/\$/; -- $key/" || return
  done <<<"$accounts"
}

# Prints "KEY KIND NAME" of each account. A server that resolves no names ignores those with a host name.
accounts() {
  local role=false first="account_locked = 'Y'"
  [ "$flavor" = mysql ] || role="is_role = 'Y'" first=$role
  sql -e "select concat('<', hex(concat(user, '@', host)), '>'), if($role, 'role', 'user'),
    concat('\`', replace(user, '\`', '\`\`'), if($role, '', concat('\`@\`', host)), '\`')
    from mysql.user where user not regexp '^(mysql|mariadb)[.]|^PUBLIC$'
    and not (@@skip_name_resolve and host regexp '^[^:]*[a-z][^:]*$' and host <> 'localhost') order by $first desc, 1"
}

# After the databases, because a grant needs its table.
restore_roles() {
  local present statements
  [ -n "$roles" ] || return 0
  present=$(accounts) || { ! is_superuser && echo "warning: $user may not create the missing accounts." >&2 && return; } || exit
  statements=$(grep -avFf <(cut -f 1 <<<"$present") <<<"$roles") || return 0
  # MariaDB's client would quote a failed statement, with its password's hash.
  sed -n '/^CREATE /p' <<<"$statements" | sql 2>&1 | sed -n '/^ERROR/p' >&2
  # shellcheck disable=SC2016 # the quotes of SQL
  sed -nE 's/^CREATE (USER|ROLE) (`[^`]*`(@`[^`]*`)?).*/Created the account \2./p' <<<"$statements"
  # The server keeps the grants on a dropped table, but does not accept them.
  sed '/^CREATE /d' <<<"$statements" | sql --force 2>&1 | sed -n 's/^ERROR[^:]*/warning: a grant is not restored/p' >&2 || true
}

# Only root may create views, triggers, routines and events for others. No line of rows begins like these.
adopt() {
  local definer=CURRENT_USER
  # The other stack's accounts may be missing here.
  [[ $user != root || ! $(option USER) =~ ^[A-Za-z0-9_-]+$ ]] || definer="\`$(option USER)\`@\`%\`"
  # shellcheck disable=SC2016 # the quotes of SQL
  [[ $user == root && -z $foreign ]] || set -- -e '/^(\/\*!500(03|13) |\/\*!50106 |CREATE DEFINER=)/s/DEFINER=`[^`]*`@`[^`]*`/DEFINER='"$definer/"
  LC_ALL=C sed -E -e '' "$@"
}

# Replaces the database with a snapshot, or with nothing. Its users keep their rights. Until all is loaded, a table
# says so. Its comment $2 is the way back: the former identity, and the snapshot of the former data.
load() {
  sql -e "drop database if exists \`${database//\`/\`\`}\`" && create &&
    query "create table $flag (id int primary key) comment '${2//[^0-9a-f\/-]/}'" &&
    { [ -z "$1" ] || fetch "$1" | adopt | sql --database="$database"; } && query "drop table $flag"
}

count_programs() {
  local found
  found=$(fetch "$snapshot" | { LC_ALL=C grep -acE '^(/\*!50003 CREATE\*/|CREATE DEFINER=[^ ]* FUNCTION )' || true; }) && echo "$found"
}

# Reads the whole dump. With a binary log, MySQL's default, only root may create triggers and functions. Then
# another user could load neither the snapshot nor the former data.
check() {
  local count
  count=$(reread count_programs) || die "Cannot read a MySQL or MariaDB dump from this snapshot, so nothing was restored."
  local query=query
  exists || query='sql -e'
  count=$($query "select @@log_bin and not @@log_bin_trust_function_creators and ($count
    or exists (select 1 from information_schema.triggers where trigger_schema = database())
    or exists (select 1 from information_schema.routines where routine_schema = database() and routine_type = 'FUNCTION'))")
  [[ $user == root || $count == 0 ]] || die "$user may not create triggers and functions, so nothing was restored.
Give this service MYSQL_ROOT_PASSWORD, or start the database with --log-bin-trust-function-creators."
  count=$($query 'select count(*) from information_schema.processlist where db = database() and id <> connection_id()')
  [ "$count" = 0 ] || die "The database $database is in use, so nothing was restored. Stop its clients: waggle stack stop SERVICE"
}

restore_server() {
  local name
  for name; do database=$name check; done
  restore_databases "$@"
  restore_roles
}

# Saves the present data as a snapshot of its own, and goes back to that if the load fails.
restore_database() {
  local old followed count former aside='' present='former data'
  create
  old=$(comment_of "$marker")
  followed=$(follows)
  former=$(comment_of "$flag")
  [ -z "$former" ] || present='incomplete database that an interrupted restore has left'
  count=$(query "select (select count(*) from information_schema.tables where table_schema = database() and table_name <> '$marker')
    + (select count(*) from information_schema.routines where routine_schema = database())
    + (select count(*) from information_schema.events where event_schema = database())")
  if [[ $count != 0 && -z $foreign ]]; then
    stream "$(file_of)" dump --host "before_restore_$now" ||
      die "Cannot set the present data aside, so nothing was restored. To give that data up, drop the database."
    # shellcheck disable=SC2034 # `newest` reads it
    aside=$(hosts=("before_restore_$now") && newest id)
    echo "The $present is in the snapshot ${aside:0:8}. When you no longer need it:
  $run restic forget --prune ${aside:0:8}"
  fi
  if [ -n "$former" ]; then
    # The application can write this comment.
    [[ $former =~ ^([0-9a-f-]*)/([0-9a-f]*)$ ]] || die "The table $flag is damaged, so nothing was restored. Drop it."
    old=${BASH_REMATCH[1]} aside=${BASH_REMATCH[2]}
    [ -z "$aside" ] || echo "The data from before that restore is in the snapshot ${aside:0:8}."
  fi
  if [ -n "$foreign" ]; then
    # The former data must not get into the other stack's repository. The identity stays, so that backups go on.
    load "$snapshot" "$old/$aside" || die "The copy has failed, and $database is incomplete. Mend the cause, and copy again."
    [ -z "$old" ] || mark "$old" "$followed"
  elif ! load "$snapshot" "$old/$aside"; then
    load "$aside" "$old/$aside" && { [ -z "$old" ] || mark "$old" "$followed"; } &&
      die "The restore has failed. The database $database has its former data again."
    die "The restore has failed, and $database may be incomplete. Mend the cause, and restore with --replace."
  fi
  echo "Restored $database."
}

# This server has no port, runs no events, and gets no secret.
start_scratch() {
  local program=mysqld options=(--no-defaults --user=mysql --datadir=/scratch/data --log-error=/scratch/log)
  host=localhost socket=--socket=/scratch/socket user=root password=''
  chown mysql /scratch
  if [ "$flavor" = mysql ]; then
    mysqld "${options[@]}" --initialize-insecure
  else
    program=mariadbd
    mariadb-install-db "${options[@]}" --auth-root-authentication-method=normal --skip-test-db >/dev/null
  fi || die "$(cat /scratch/log)"
  env -i "$(command -v "$program")" "${options[@]}" "$socket" --skip-networking --loose-mysqlx=off --skip-log-bin --event-scheduler=off \
    --performance-schema=off --max-allowed-packet=1G --innodb-flush-log-at-trx-commit=0 --loose-mysql-native-password=on &>>/scratch/log &
  await sql -e 'select 1'
  sql -e 'do 1' || die "$(cat /scratch/log)"
}
