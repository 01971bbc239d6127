# shellcheck shell=bash
# shellcheck disable=SC2154 # backup.sh sets the variables
# What postgres.sh and mysql.sh share. Their functions act on $database, which is the job's own unless a call names another.
#
# A snapshot has the job's own database in $dump_file, and the rest in /server: roles.sql, databases/NAME.*, and
# contents, with each database's size and name. The job's own is first there.
export what=database database dump_file

# Prints the variable, or the file that NAME_FILE names, or the default.
setting() {
  local file=$1_FILE
  if [[ -z ${!1:-} && -n ${!file:-} ]]; then cat "${!file}"; else printf %s "${!1:-$2}"; fi
}

# Waits for a server that is starting. If it does not answer, the next query says why.
await() {
  local end=$((SECONDS + 120))
  until "$@" &>/dev/null || ((SECONDS > end)); do sleep 1; done
}

# The same for the job's server, whose name $2 comes from the variable $1.
await_host() {
  "${@:3}" &>/dev/null && return
  echo "Waiting for $2 to answer. If your database's service has another name, set $1 in this job." >&2
  await "${@:3}"
}

exists() {
  local all
  all=$(databases) || exit
  grep -qxFe "$database" <<<"$all"
}

other_file() {
  local name=${database//%/%25}
  echo "/server/databases/${name//\//%2F}.${dump_file##*.}"
}

# Writes its input to the file $1, piece by piece while there is room. Else its status is 28.
spool() {
  local before=-1 bytes=0
  while ((bytes > before)); do
    (($(room) > 16 << 20)) && dd bs=1M count=16 iflag=fullblock >>"$1" 2>/dev/null || return 28
    before=$bytes bytes=$(stat -c %s "$1")
  done
}

# Dumps into the file $1. The status 28 means that the disk has no room for it.
stage() {
  local bytes status
  dump | spool "$1" && bytes=$(size) && echo "$bytes $database" >>/server/contents && return || status=$?
  rm -f "$1"
  return "$status"
}

# Saves the output of the script $2 as the file $1. Unlike with a pipe, restic stores no snapshot if that fails.
stream() {
  # shellcheck disable=SC2046 # several names
  export -f $(compgen -A function)
  with_lock backup "${@:3}" --stdin-filename "$1" --stdin-from-command -- bash -c "$2"
}

# Prints the job whose own database this is, among the snapshots $1. One that has not saved it for a day may be gone.
job_of() {
  local time tag job ids since
  ids=$({ present_identity && follows; } 2>/dev/null) since=$(hours_ago 25)
  while read -r time job tag; do
    [[ $time > $since ]] && grep -qxFe "$tag" <<<"$ids" && echo "$job" && return
  done < <(of_other_jobs "$1")
  return 1
}

# Prints the server's other databases, without the copies that restores have set aside, and those of other jobs.
others() {
  local all name job saved
  all=$(databases) && saved=$(snapshots) || exit
  while IFS= read -r name; do
    [[ $name == "$database" || $name =~ ^((restoring|before_restore)_[0-9]{8}|waggle_before_copy)_ || $name =~ ^(${BACKUP_SKIP:-^})$ ]] && continue
    if job=$(database=$name job_of "$saved" </dev/null); then
      echo "The database $name is left to the job $job." >&2
    else
      [[ $name == postgres && $(database=$name size 2>/dev/null) == 0 ]] || echo "$name"
    fi
  done <<<"$all"
}

save() {
  local all name tag=$1 saved=$database status=28 roles began=()
  all=$(others)
  # The data is as old as the dump's start. restic's option has no zone, and another one than UTC may repeat an hour.
  [ "$(date +%Z)" != UTC ] || began=(--time "$(date '+%F %T')")
  if (($(room))); then
    scratch /server "/$dump_file" && mkdir /server/databases
    stage "/$dump_file" && status=0 || status=$?
  fi
  [[ $status == 0 || $status == 28 ]] || die "No backup was taken: the dump of $database has failed."
  [ "$status" = 0 ] || { save_alone "$1" "$all"; return; }
  [ "$(identity)" = "$1" ] || die "No backup was taken: the database was replaced during its dump."
  while IFS= read -r name && [ -n "$name" ]; do
    database=$name stage "$(database=$name other_file)" </dev/null && saved+=", $name" && continue || status=$?
    if [ "$status" = 28 ]; then
      lacking+=("$name, for which this node's disk has no room. Free some, or leave it out with BACKUP_SKIP")
    elif ! database=$name exists; then
      echo "The database $name was dropped meanwhile."
    elif database=$name may_read; then
      lacking+=("$name, whose dump has failed")
    else
      echo "warning: the database $name is not saved: the job's account may not read it." >&2
    fi
  done <<<"$all"
  dump_roles >/server/roles.sql || {
    : >/server/roles.sql
    if is_superuser; then lacking+=('the roles'); else echo "warning: the roles are not saved: the job's account may not read them." >&2; fi
  }
  roles=$(grep -cE '^CREATE (ROLE|USER) ' /server/roles.sql) || true
  ((${#lacking[@]} == 0)) || tag=incomplete
  with_lock backup --host "$service" --tag "$tag" "${began[@]}" "/$dump_file" /server
  echo "Saved databases: $saved. Saved roles: $roles."
}

# restic can stream only one file.
save_alone() {
  local tag=$1
  echo "warning: this node's disk has no room for a dump of $database. So it is saved alone." >&2
  if is_superuser || dump_roles &>/dev/null; then lacking+=("the roles. Free some room on that disk"); fi
  [ -z "$2" ] || lacking+=("${2//$'\n'/, }. Free some room on that disk, or leave them out with BACKUP_SKIP")
  ((${#lacking[@]} == 0)) || tag=incomplete
  stream "$dump_file" "dump && [ \"\$(identity)\" = $1 ]" --host "$service" --tag "$tag"
}

# Prints where a snapshot has the data for this database. That of $target, which the user has named, is in $source.
file_of() { if [ "$database" = "$target" ]; then echo "$source"; else other_file; fi; }

fetch() { restic --no-lock dump "$1" "$(file_of)"; }

# Sets files, names, sizes and roles. The jobs of Waggle 0.5 saved only the first.
read_contents() {
  local contents line
  names=() sizes=() roles='' target=$database source=/$dump_file
  files=$(reread restic --no-lock ls "$snapshot" / /server /server/databases) || die "Cannot read the snapshot, so nothing was restored."
  grep -qx /server/contents <<<"$files" || return 0
  contents=$(reread restic --no-lock dump "$snapshot" /server/contents)
  roles=$(reread restic --no-lock dump "$snapshot" /server/roles.sql)
  while IFS= read -r line; do names+=("${line#* }") sizes+=("${line%% *}"); done <<<"$contents"
}


# Sets $original to the saved name of the database, and $database to the name that it gets.
choose_part() {
  read_contents
  own=$database original=${names[0]:-$database}
  [[ -z $part || $part == "$original" ]] || source=$(database=$part other_file) original=$part
  grep -qxFe "$source" <<<"$files" || die "This snapshot has no dump of $original. Give the ID of another, from: $run list"
  database=${copy:-${part:-$database}} target=$database
}

# Prints the databases to restore. The image of a new server, or its init scripts, may have created them without rows.
plan() {
  local i filled=''
  echo "$target"
  [[ -z $part$foreign && $target == "$original" ]] || return 0
  for ((i = 1; i < ${#names[@]}; i++)); do
    if [ "$replace" = --replace-all ] || database=${names[i]} is_empty || [ "$(database=${names[i]} size)" = 0 ]; then
      echo "${names[i]}"
    elif [ "${sizes[i]}" != 0 ]; then
      filled+=${filled:+, }${names[i]}
    fi
  done
  [ -z "$filled" ] || die "Nothing was restored: the snapshot also has $filled, with rows on this server.
To replace all:  $run restore --replace-all ${snapshot:0:8}
To restore one:  $run restore ${replace:+$replace }--database=$(printf %q "$target") ${snapshot:0:8}"
}

# A view may need another database, so the failed ones are tried again as long as one more succeeds.
restore_databases() {
  local name failed=() before again='restore again with --replace-all'
  [[ $# != 1 || $1 != "$target" ]] || again='restore again with --replace'
  [ -z "$foreign" ] || again='copy again'
  before=$(indexes)
  for name; do
    set +e
    (
      set -e
      trap 'exit 143' TERM
      database=$name
      restore_database
    )
    # shellcheck disable=SC2181 # in a condition, bash would ignore set -e
    [ $? = 0 ] || failed+=("$name")
    set -e
  done
  ((${#failed[@]} < $#)) || was_pruned "$before" || die "Not restored: ${failed[*]}. Mend the cause above, and $again."
  ((${#failed[@]} == 0)) || restore_databases "${failed[@]}"
}

grants() { sed -nE '/^GRANT /{ s/ (IDENTIFIED|GRANTED BY) .*|;( -- .*)?$//; p; }'; }

# A role that exists stays as it is, also if the image of a new server has just created it.
name_lacking_grants() {
  local present lacking
  [ -n "$roles" ] || return 0
  present=$(dump_roles 2>/dev/null | grants) || return 0
  lacking=$(grants <<<"$roles" | grep -avxFf <(echo "$present")) || return 0
  echo "warning: the snapshot has grants that the server lacks. Give those that you need:
$lacking" >&2
}

restore() {
  local planned
  planned=$(plan)
  mapfile -t planned <<<"$planned"
  # A look at old data must not bring back a login that was dropped since.
  [[ $target == "$original" && -z $foreign ]] || roles=''
  restore_server "${planned[@]}"
  if [ -n "$foreign" ]; then
    ((${#names[@]} < 2)) || echo "A copy leaves out the snapshot's other databases: ${names[*]:1}."
    return
  fi
  [ "$target" != "$own" ] || follow "$1"
  [ "$target" = "$original" ] || echo "$target is a copy of $original. For another of the snapshot's databases, add --database=NAME."
  name_lacking_grants
}

verify() {
  local bytes name counts
  database=''
  read_contents
  bytes=$(IFS=+ && echo $((0${sizes[*]/#/+})))
  ((${#names[@]})) || bytes=$((2 * $(size_of "$snapshot"))) names=(restored)
  # An empty server and its log take up to 400 MB.
  bytes=$((bytes + (400 << 20)))
  ((bytes <= $(room))) || die "Nothing was verified: a scratch server needs $((bytes >> 20)) MB, and this node's disk can spare $(($(room) >> 20)) MB.
Free some room, or run the job on another node."
  scratch /scratch
  echo "Restoring into a scratch server..."
  start_scratch
  database=${names[0]} target=${names[0]}
  restore_server "${names[@]}" >/dev/null
  for name in "${names[@]}"; do
    counts=$(database=$name count_rows)
    summarize "$name" "$counts"
  done
}
