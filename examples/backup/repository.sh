# shellcheck shell=bash
# shellcheck disable=SC2154 # backup.sh sets the variables
# The repository, which the jobs of a stack share.

# The secret is not run as a script, so a password needs no quotes.
read_secret() {
  local line number=0 name value literal='' quoted="^(\"(.*)\"|'(.*)')([[:blank:]]+#.*)?$"
  [ -f /run/secrets/backup ] || die "Give this service the secret backup."
  ! od -An -tx1 /run/secrets/backup | grep ' 00' >/dev/null || die "The secret backup is UTF-16, or no text. Save its file as UTF-8."
  while read -r line || [ -n "$line" ]; do
    line=${line%$'\r'} line=${line#$'\xef\xbb\xbf'} number=$((number + 1))
    [[ ! $line =~ ^[[:blank:]]*(#|$) ]] || continue
    [[ $line != RESTIC_PASSWORD=* ]] || literal=${line#*=}
    [[ $line =~ ^[[:blank:]]*(export[[:blank:]]+)?([A-Za-z_][A-Za-z0-9_]*)[[:blank:]]*=[[:blank:]]*(.*[^[:blank:]])? ]] ||
      die "Write line $number of the secret backup as NAME=VALUE."
    name=${BASH_REMATCH[2]} value=${BASH_REMATCH[3]}
    if [[ $value =~ $quoted ]]; then
      value=${BASH_REMATCH[2]}${BASH_REMATCH[3]}
    elif [[ $name != *PASSWORD && $value =~ ^([^#]*[^#[:blank:]])[[:blank:]]+# ]]; then
      value=${BASH_REMATCH[1]}
    fi
    export "$name=$value"
  done </run/secrets/backup
  [[ ${RESTIC_REPOSITORY:-} =~ ^(s3|rest|b2|azure|gs|swift): ]] ||
    die "Begin RESTIC_REPOSITORY with s3:, rest:, b2:, azure:, gs: or swift:. A path would be lost with this container."
  [ -n "${RESTIC_PASSWORD:-}" ] || die "Set RESTIC_PASSWORD in the secret backup."
  # Up to 0.6, what stood around the password was part of it.
  [[ -z $literal || $literal == "$RESTIC_PASSWORD" || $literal == [\"\']"$RESTIC_PASSWORD"[\"\'] ]] ||
    ! RESTIC_PASSWORD=$literal opens || RESTIC_PASSWORD=$literal
}

# Sets $errors. The status 10 says that there is no repository, and 12 that the password is wrong.
opens() {
  # restic itself would try a wrong address for 15 minutes.
  errors=$(timeout 60 restic --no-lock cat config 2>&1 >/dev/null)
}

cannot_open() { die "$1"$'\n'"Cannot open the repository. Check its server, and the secret backup."; }

require_repository() {
  opens && return
  [ $? = 10 ] || cannot_open "$errors"
  die "There is no repository at this address. The first backup creates it."
}

# restic would try each at every start. It refuses to delete the key in use.
drop_other_keys() {
  local keys key
  keys=$(restic --no-lock list keys) && [[ $keys == *$'\n'* ]] || return
  for key in $keys; do restic key remove "$key" || true; done
}

# Two `restic init` at once leave two keys, but only one's config: with one password, restic may then take the wrong key.
# So each job uses a password of its own. The one that can still open the repository after a pause sets the real one.
create_repository() {
  local own="$RESTIC_PASSWORD $service" start=$SECONDS created='' end
  opens && return
  case $? in
    10)
      if created=$(RESTIC_PASSWORD=$own restic init 2>&1); then
        created=''
        sleep $((3 + SECONDS - start))
        RESTIC_PASSWORD=$own drop_other_keys &>/dev/null || true
      fi
      ;;
    12) ;; # Also after this job was killed in that pause.
    *) cannot_open "$errors" ;;
  esac
  if RESTIC_PASSWORD=$own opens; then
    # An append-only repository takes the new key, and refuses to delete the old.
    created=$(RESTIC_PASSWORD=$own restic key passwd 2>&1 <<<"$RESTIC_PASSWORD") || true
    echo "Created the repository."
  else
    echo "The repository does not open. Waiting up to a minute, because another job may be creating it."
  fi
  end=$((SECONDS + 60))
  until opens; do
    ((SECONDS < end)) || cannot_open "${created:+$created$'\n'}$errors"
    sleep 3
  done
}

# Runs restic, again while the repository is locked. `unlock` removes only stale locks.
with_lock() {
  local status
  while :; do
    restic unlock || true
    restic "$@" && return || status=$?
    [ "$status" = 11 ] || return "$status"
    echo "Waiting for the lock. That of a killed job is removed after 30 minutes."
    sleep 10
  done
}

indexes() { restic --no-lock list index; }

# Whether a job has pruned since `indexes` has printed $1. That moves data away under a reader, who takes no lock:
# a restore must not wait for the lock of a lost machine.
was_pruned() {
  local present
  present=$(indexes) && [ -n "$1" ] && grep -qvxFe "$present" <<<"$1" &&
    echo "Another job has pruned the repository meanwhile. Reading again..." >&2
}

# Runs a reader, and again if pruning has made it fail.
reread() {
  local before
  until before=$(indexes) && "$@"; do was_pruned "$before" || return; done
}

# Prints the snapshots that these options select as JSON, one a line, oldest first.
snapshots() {
  local json try
  # restic skips a snapshot that it cannot read, with only a warning. Another job may just have deleted it.
  for try in 1 2 3; do
    json=$(restic --no-lock snapshots --json "$@" 2>&1) && [[ $json == \[*\] ]] && break
    ((try < 3)) || die "$json"
  done
  echo "${json//'},{"time"'/$'\n'}"
}

# Prints a field of the newest complete snapshot, or nothing if there is none.
newest() {
  local json marked
  json=$(snapshots "${hosts[@]/#/--host=}") || exit
  # An append-only repository keeps the original of a marked snapshot.
  marked=$(sed -nE 's|.*"tags":\["incomplete"\],"original":("[0-9a-f]+").*|/"id":\1/d;|p' <<<"$json")
  sed -nE -e "$marked" -e '/"tags":\["incomplete"/d' -e "s/.*\"$1\":\[?\"([^\"]*)\".*/\1/p" <<<"$json" | tail -n 1
}

# Prints "TIME JOB IDENTITY" for each of the snapshots $1, but for this job's. An incomplete one has no identity.
of_other_jobs() {
  sed -nE 's/^[^:]*:"([^"]*)".*"hostname":"([^"]*)".*"tags":\["([^"]*)".*/\1 \2 \3/p' <<<"$1" |
    { grep -vFf <(printf ' %s \n' "${hosts[@]}") || true; }
}

hours_ago() { date -d "@$(($(date +%s) - $1 * 3600))" +%FT%T; }

# Adds to $hosts the stack's other jobs that have saved the identity $1, and nothing for $2 hours.
adopt_jobs() {
  local saved time job tag since
  local -A last=() same=()
  saved=$(snapshots) since=$(hours_ago "$2")
  while read -r time job tag; do
    # With one more underscore, it could be of a stack with a longer name.
    [[ $stack && $job == "$stack"* && ${job#"$stack"} != *_* ]] || continue
    last[$job]=${time:0:19}
    [ "$tag" != "$1" ] || same[$job]=1
  done < <(of_other_jobs "$saved")
  for job in "${!same[@]}"; do [[ ${last[$job]} > $since ]] || hosts+=("$job"); done
}

# Deletes the old snapshots of the identity $1. That needs the repository alone, and pruning holds up the other jobs.
# So only the first backup of a day prunes, and waits for its turn. $2 is the time of the backup before.
expire() {
  local daily='' status=0
  [[ -z $2 || $2 == "$(date +%F)"* ]] || daily=--retry-lock=10m
  # Even a monthly job is gone by then.
  [ -z "$daily" ] || adopt_jobs "$1" $((32 * 24))
  # shellcheck disable=SC2086 # several options
  restic forget --quiet $daily "${hosts[@]/#/--host=}" --tag "$1" --tag incomplete --group-by tags $BACKUP_KEEP &&
    { [ -z "$daily" ] || restic prune --quiet "$daily"; } || status=$?
  [ "$status" = 11 ] || return "$status"
  echo "The repository is locked, so a later backup will delete the old snapshots."
}
