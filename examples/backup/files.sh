# shellcheck shell=bash
# shellcheck disable=SC2154 # backup.sh sets the variables
# The volume at /data. Its directory .backup holds its identity, and what a restore has set aside.
#
# A SQLite database changes while restic reads it. So a snapshot has SQLite's own copy of /data/X as /sqlite/X.
export what=volume

prepare() {
  grep -q ' /data [^ ]* rw' /proc/mounts || die "Mount the volume at /data, without :ro."
  mkdir -p /data/.backup
  # Else a restore could move the files away under a backup. The lock ends with the container.
  exec 9</data/.backup
  flock -n 9 || die "Another backup or restore of this volume is running. Try again when it has ended."
}

# An interrupted restore leaves another identity.
require_whole() { :; }

identity() {
  [ -s /data/.backup/id ] || cat /proc/sys/kernel/random/uuid >/data/.backup/id
  cat /data/.backup/id
}

present_identity() { cat /data/.backup/id; }

follows() { cat /data/.backup/follows 2>/dev/null; }

choose_part() { [ -z "$part$copy" ] || usage; }

is_empty() { [ -z "$(find /data -path /data/.backup -prune -o ! -type d -print -quit)" ]; }

is_sqlite() {
  local magic=''
  LC_ALL=C read -rd '' -n 15 magic 2>/dev/null <"$1" && [ "$magic" = 'SQLite format 3' ]
}

# Without the transaction, each write would start the copy again.
copy_sqlite() {
  local uri=${1//%/%25} mode=rw copy=/sqlite${1#/data}
  uri=${uri//\?/%3F}
  # A reader would leave a new log behind, and the last writer would checkpoint the application's.
  [ ! -e "$1-wal" ] || mode=ro
  [ "$(stat -c %s "$1")" -lt "$(room)" ] || { echo "This node's disk has no room for a copy of $1." >&2 && return 1; }
  [ -d /sqlite ] || scratch /sqlite
  sqlite3 -bail "file:${uri//#/%23}?mode=$mode" '.timeout 30000' begin 'select count(*) from sqlite_master' '.backup /sqlite/.backup' >/dev/null &&
    chown "$(stat -c %u:%g "$1")" /sqlite/.backup && chmod "$(stat -c %a "$1")" /sqlite/.backup && touch -r "$1" /sqlite/.backup &&
    mkdir -p "${copy%/*}" && mv /sqlite/.backup "$copy" && return
  rm -f /sqlite/.backup*
  return 1
}

# Sets $pattern, with which restic matches exactly this path.
escape() { pattern=${1//\\/\\\\} pattern=${pattern//\*/\\*} pattern=${pattern//\?/\\?} pattern=${pattern//\[/\\[}; }

state_of() { stat -c '%i %s %z' "$1" "$1-wal" "$1-journal" 2>/dev/null || true; }

# Prints the directories in which a database server runs, given the paths of files that are not empty. Of each
# pair, a server deletes or empties the first when it stops.
running_servers() {
  LC_ALL=C sed -nE 's,/(postmaster\.pid|PG_VERSION)$, (PostgreSQL: postmaster.pid),p
    s,/(ibtmp1|ibdata1)$, (MySQL or MariaDB: ibtmp1),p
    s,/(mongod\.lock|WiredTiger)$, (MongoDB: mongod.lock),p' | sort | uniq -d
}

servers_in_volume() { { find /data -path /data/.backup -prune -o -type f -size +0c -print 2>/dev/null || true; } | running_servers; }

save() {
  local file start pattern options=() paths=(/data) status=0 servers tag=$1
  local -A plain=()
  while IFS= read -rd '' file; do
    is_sqlite "$file" || continue
    start=$SECONDS
    if copy_sqlite "$file" </dev/null; then
      echo "Copied the SQLite database $file."
      [ -e "$file-wal" ] || ((SECONDS - start < 3)) ||
        echo "warning: that took $((SECONDS - start)) s, and held up its writers. To avoid that: pragma journal_mode = wal" >&2
      escape "$file"
      options+=(--exclude="$pattern"{,-wal,-shm,-journal}) paths=(/data /sqlite)
    else
      # Such as a broken upload. It is whole if it does not change.
      echo "warning: SQLite cannot copy $file, so it is saved as a plain file." >&2
      plain[$file]=$(state_of "$file")
    fi
  done < <(find /data -path /data/.backup -prune -o -type f -size +511c -print0)
  servers=$(servers_in_volume)
  [ -z "$servers" ] || tag=incomplete
  with_lock backup --host "$service" --tag "$tag" --exclude /data/.backup "${options[@]}" "${paths[@]}" || status=$?
  [[ $status == 0 || $status == 3 ]] || exit "$status"
  [ "$status" = 0 ] || lacking+=('the files above, which could not be read')
  for file in "${!plain[@]}"; do
    [ "${plain[$file]}" = "$(state_of "$file")" ] || lacking+=("a consistent copy of $file, which has changed meanwhile")
  done
  servers=${servers:-$(servers_in_volume)}
  [ -z "$servers" ] || lacking+=("a consistent copy of ${servers//$'\n'/, }. A database server runs there.
  Back up its service with a database job, or dump it into another volume. From a copy that no server uses, delete the named file")
  [[ ${#lacking[@]} == 0 || $tag == incomplete ]] || { file=$(newest id) && with_lock tag --quiet --set incomplete "$file"; } || true
  # A restore need not wait for the pruning.
  exec 9<&-
}

move_all() {
  local file
  shopt -s dotglob nullglob
  for file in "$1"/*; do [ "$file" = /data/.backup ] || mv -T "$file" "$2/${file##*/}"; done
}

# Fetches all files before it moves one. The managers let no task write to the volume meanwhile.
restore() {
  local file target new=.backup aside=.backup/before_restore_$now followed=$1
  if [ -n "$foreign" ]; then
    # This stack's repository is out of reach. Its last backup has the present identity, or one that this follows.
    aside=.backup/before_copy followed=$({ identity; follows || true; } | sed -n 1,100p)
    rm -rf "/data/${aside:?}"
  fi
  # The application could swap a directory for a link. So work in one that only root can change, by relative paths.
  mkdir -m 700 "/data/$aside"
  cd -P "/data/$aside" || exit
  [[ $PWD == "/data/$aside" && $(stat -c %u:%a .) == 0:*700 ]] || die "Delete .backup in the volume: it is not this job's."
  trap 'rm -rf .backup; rmdir "$PWD" 2>/dev/null || true' EXIT
  reread restic --no-lock restore "$snapshot" --include /data --include /sqlite --target "$new"
  [ -d "$new/data" ] || die "This snapshot is not of a volume. Choose another from the command list."
  while IFS= read -rd '' file; do
    target=$PWD/$new/data/${file#"$new"/sqlite/}
    # Its directory may have gone, or turned into a link, between the copy and the snapshot.
    [ "$(realpath "${target%/*}" 2>/dev/null)" != "${target%/*}" ] || mv -T "$file" "$target"
  done < <([ ! -d "$new/sqlite" ] || find "$new/sqlite" -type f -print0)
  # Without its identity, a half-moved volume is not backed up.
  rm -f /data/.backup/{id,follows}
  move_all /data .
  move_all "$new/data" /data
  chown "$(stat -c %u:%g "$new/data")" /data
  chmod "$(stat -c %a "$new/data")" /data
  sync -f /data
  (set -C && echo "$followed" >/data/.backup/follows)
  sync -f /data
  echo "Restored the volume. Any former files are in its directory $aside: delete that when you no longer need it."
}

# Fails if the file $1 is damaged. $2 is its name in the volume.
check_sqlite() {
  local result
  sqlite3 "$1" 'select count(*) from sqlite_master' >/dev/null || return
  if ! sqlite3 "$1" 'explain pragma integrity_check' >/dev/null; then
    echo "warning: $2 is not checked: it needs functions of its application." >&2
    return
  fi
  result=$(sqlite3 "$1" 'pragma integrity_check(5)' 2>&1) || true
  [ "$result" = ok ] || { echo "$result" >&2 && return 1; }
  result=$(sqlite3 "$1" "select printf('select count(*) || '' '' || %Q from \"%w\";', name, name) from sqlite_master
    where type = 'table' and rootpage > 0 and name not like 'sqlite\_%' escape '\' order by name") || return
  # Not in a pipe: the first program's exit locks the file.
  result=$(sqlite3 -bail "$1" <<<"$result") && summarize "$2" "$result"
}

# An upload can look like a damaged database. But it never changes, so no snapshot has a better version.
judge_damage() {
  local found pattern
  escape "$1"
  found=$(restic --no-lock find --json "${hosts[@]/#/--host=}" {/data,/sqlite}/"$pattern")
  (($(grep -oE '"mtime":".{19}' <<<"$found" | sort -u | wc -l) < 2)) ||
    die "/data/$1 is damaged. Another snapshot has another version: verify earlier ones by their IDs."
  echo "warning: /data/$1 is no sound SQLite database. No snapshot has another version, so it counts as an upload." >&2
}

verify() {
  local bytes file servers
  servers=$(reread restic --no-lock ls --long "$snapshot" | LC_ALL=C sed -nE 's,^-[^ ]* +[0-9]+ +[0-9]+ +[1-9][^/]*,,p' | sort -u | running_servers)
  [ -z "$servers" ] || die "This snapshot is no backup of ${servers//$'\n'/, }: a database server was running there. Back up its service with a database job."
  bytes=$(size_of "$snapshot")
  if ((bytes < $(room))); then
    scratch /scratch
    reread restic --no-lock restore "$snapshot" --verify --target /scratch
    [ -d /scratch/data ] || die "This snapshot is not of a volume. Choose another from the command list."
  else
    echo "This node's disk has no room for $((bytes >> 20)) MB. So the files are only read, and compared with their checksums."
    reread restic --no-lock dump "$snapshot" /data >/dev/null
    bytes=0$(restic --no-lock ls --json --recursive "$snapshot" /sqlite | sed -nE 's/.*"size":([0-9]+).*/+\1/p')
    ((bytes)) || return 0
    ((bytes < $(room))) || die "The SQLite databases are not verified: this node's disk has no room for them. Free some."
    scratch /scratch
    reread restic --no-lock restore "$snapshot" --quiet --include /sqlite --target /scratch
  fi
  # Also those that were saved as plain files.
  find /scratch -mindepth 2 -type f -size +511c -print0 >/scratch/list
  while IFS= read -rd '' file; do
    ! is_sqlite "$file" || check_sqlite "$file" "/data/${file#/scratch/*/}" </dev/null || judge_damage "${file#/scratch/*/}" </dev/null
  done </scratch/list
}
