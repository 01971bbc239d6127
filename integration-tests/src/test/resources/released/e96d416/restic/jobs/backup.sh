#!/bin/bash
# The jobs' entry point. Each snapshot is tagged with the identity of its database or volume. One that has started
# empty after a loss has another identity, so it neither becomes the newest snapshot nor pushes out the real data.
#
# postgres.sh, mysql.sh and files.sh each define prepare, identity, is_empty, save and restore.
set -euo pipefail

die() {
  echo "$*" >&2
  exit 1
}

usage() {
  die "Usage: waggle stack run --rm SERVICE COMMAND
  now                       take a backup
  list                      list the snapshots
  restore [--replace] [ID]  restore a snapshot, by default the newest
  accept                    back up a new database or volume without restoring the old one
  restic ARG...             run restic on the repository"
}

# The secret is not run as a script, so a password needs no quotes.
read_secret() {
  local line number=0 quoted="^(\"(.*)\"|'(.*)')$" value
  while read -r line || [ -n "$line" ]; do
    line=${line%$'\r'} number=$((number + 1))
    [[ $line && $line != \#* ]] || continue
    [[ $line =~ ^[A-Za-z_][A-Za-z0-9_]*= ]] || die "Write line $number of the secret backup as NAME=VALUE."
    value=${line#*=}
    [[ ! $value =~ $quoted ]] || value=${value:1:-1}
    export "${line%%=*}=$value"
  done </run/secrets/backup
  [[ ${RESTIC_REPOSITORY:-} =~ ^(s3|rest|b2|azure|gs|swift): ]] ||
    die "Begin RESTIC_REPOSITORY with s3:, rest:, b2:, azure:, gs: or swift:. A path would be lost with this container."
  [ -n "${RESTIC_PASSWORD:-}" ] || die "Set RESTIC_PASSWORD in the secret backup."
}

# Only the status 10 says that there is no repository. An outage and a wrong password have others.
has_repository() {
  local errors status=0
  # restic itself would try a wrong address for 15 minutes.
  errors=$(timeout 60 restic --no-lock cat config 2>&1 >/dev/null) || status=$?
  [[ $status == 0 || $status == 10 ]] || die "$errors
Cannot open the repository. Check its server, and the secret backup."
  return "$status"
}

require_repository() { has_repository || die "There is no repository at this address. The first backup creates it."; }

# Runs restic, again while the repository is locked. `unlock` removes only stale locks.
with_lock() {
  local status
  while :; do
    restic unlock
    restic "$@" && return || status=$?
    [ "$status" = 11 ] || return "$status"
    echo "Waiting for the lock. That of a killed job is removed after 30 minutes."
    sleep 30
  done
}

# Prints a field of this service's newest snapshot, or nothing if it has none.
newest() {
  local json
  # restic may skip a snapshot that it cannot read, with only a warning.
  json=$(restic --no-lock snapshots --json --host "$service" --latest 1 2>&1) || die "$json"
  [[ $json == \[*\] ]] || die "$json"
  sed -nE "s/.*\"$1\":\[?\"([^\"]*)\".*/\1/p" <<<"$json"
}

save_as() {
  # The application can write the identity of its volume, or link it to a file of this container.
  [[ $1 =~ ^[0-9a-f]+(-[0-9a-f]+)+$ ]] || die "The identity of the $what is damaged. In a volume, delete .backup/id."
  save "$1" --host "$service" --tag "$1"
}

# A kind whose restore is not atomic defines it again.
require_whole() { :; }

back_up() {
  local id known
  has_repository || restic init
  prepare
  require_whole
  id=$(identity)
  known=$(newest tags)
  [[ $1 == accept || ${known:-$id} == "$id" ]] || die "No backup was taken: this is not the $what of the last one.
To get the old data back:  $run restore
To go on with the new:     $run accept"
  save_as "$id"
  # shellcheck disable=SC2086 # several options
  [ -z "$BACKUP_KEEP" ] || with_lock forget --quiet --prune --host "$service" --tag "$id" $BACKUP_KEEP
}

# After the loss of one member of a cluster, or of another volume, a restore would only throw newer data away.
refuse_to_replace() {
  local known advice='Add --replace to set its data aside.'
  known=$(newest tags)
  [[ -z $known || $known != "$(identity)" ]] || advice="Add --replace only to go back in time.
This $what was not lost: it is the one of the last backup, and has all that was written since."
  die "The $what is not empty, so nothing was restored. ${before_replace:-}$advice"
}

restore_snapshot() {
  local word id snapshot='' replace=false
  for word; do
    if [ "$word" = --replace ]; then
      replace=true
    else
      [[ -z $snapshot && $word =~ ^[0-9a-f]+$ ]] || usage
      snapshot=$word
    fi
  done
  require_repository
  [ -n "$snapshot" ] || snapshot=$(newest id)
  [ -n "$snapshot" ] || die "$service has no snapshot. To restore that of another stack, give its ID from: $run list"
  restic --no-lock snapshots "$snapshot"
  prepare
  $replace || is_empty || refuse_to_replace
  restore "$snapshot" "$(date -u +%Y%m%d_%H%M%S)"
  echo "Taking a backup of the restored $what. If that fails: $run accept"
  id=$(identity)
  save_as "$id"
}

# Only a swarm expands the template. A developer's database does not belong in the repository.
if [[ $BACKUP_SERVICE == '{{'* ]]; then
  echo "Backups run only in a swarm."
  exit $(($# > 0))
fi
# `waggle stack run` shortens the name, and adds a suffix.
service=$(printf %.50s "${BACKUP_SERVICE%-run-????????}")
# Advice names the stack: without it, a command for a copy of the project would act on the original.
run="waggle stack run --rm --stack STACK $service"
[[ $service != "${BACKUP_STACK:-}"_?* ]] || run="waggle stack run --rm --stack $BACKUP_STACK ${service#"$BACKUP_STACK"_}"
read_secret
# shellcheck source-path=SCRIPTDIR source=postgres.sh
. "/backup/$BACKUP_KIND.sh"
case ${1:-now} in
  now | accept) back_up "${1:-now}" ;;
  list) require_repository && restic --no-lock snapshots ;;
  restore) restore_snapshot "${@:2}" ;;
  restic) exec "$@" ;;
  *) usage ;;
esac
