#!/bin/bash
# The jobs' entry point. Each snapshot is tagged with the identity of its database or volume. One that has started
# empty after a loss has another identity, so it neither becomes the newest snapshot nor pushes out the real data.
# A restored one notes whose snapshots it follows.
#
# postgres.sh, mysql.sh and files.sh each define prepare, require_whole, identity, follows, choose_part, is_empty, save,
# restore and verify. The command `copy` is a restore with $foreign set.
set -euo pipefail

die() {
  echo "$*" >&2
  exit 1
}

usage() {
  die "Usage: waggle stack run --rm SERVICE COMMAND
  now                         take a backup
  list                        list the snapshots
  verify [ID]                 restore a snapshot inside this container, and check it
  restore [--replace] [ID]    restore a snapshot, by default the newest
    --replace-all             also replace the server's other databases
    --database=NAME           restore only this database
    --as=COPY                 load it under another name
  copy ID                     replace the data with a snapshot of another stack
  accept                      back up a new database or volume without restoring the old one
  restic ARG...               run restic on the repository"
}

free_bytes() { if [ -w / ]; then echo $(($(stat -f -c '%a * %S' /))); else echo 0; fi; }

# Prints how many bytes the job may write now. The node and other jobs share the disk, so a writer asks again and again.
room() {
  local free
  free=$(free_bytes)
  echo $((free > reserve ? free - reserve : 0))
}

size_of() { restic --no-lock stats --json "$1" | sed -E 's/.*"total_size":([0-9]+).*/\1/'; }

# Creates a directory for this run only: a node keeps the containers of ended runs.
scratch() {
  mkdir "$1" || exit
  made+=("$@")
  trap 'rm -rf "${made[@]}" 2>/dev/null || true' EXIT
}

# Ends the job if its scratch directory and others have used up the room. It ends with the container.
guard_room() {
  until [[ -d /scratch && $(room) == 0 ]]; do sleep 0.5; done
  echo "Nothing was verified: this node's disk has no more room. Free some, or let the jobs verify at different times." >&2
  kill -TERM 0
}

# Prints the lines "ROWS TABLE" of $2 under their sum.
summarize() {
  local rows table tables=0 sum=0 lines=''
  while read -r rows table && [ -n "$rows" ]; do
    tables=$((tables + 1)) sum=$((sum + rows)) lines+=$(printf '\n%12s  %s' "$rows" "$table")
  done <<<"$2"
  echo "$1: tables: $tables, rows: $sum$lines"
}

# Whether the data goes on from the snapshots with the tag $1.
continues() { grep -qxFe "$1" <<<"$(identity && follows)"; }

# `save` adds to `lacking` what it could not save.
back_up() {
  local id known last lacking=() status=0
  prepare
  require_whole
  create_repository
  id=$(identity)
  known=$(newest tags)
  [[ $1 == accept || -z $known ]] || continues "$known" ||
    die "No backup was taken: this is not the $what of the last one.
To get the old data back:  $run restore
To go on with the new:     $run accept"
  # The application can write the identity of its volume, or link it to a file of this container.
  [[ $id =~ ^[0-9a-f]+(-[0-9a-f]+)+$ ]] || die "The identity of the $what is damaged. In a volume, delete .backup/id."
  last=$(snapshots "${hosts[@]/#/--host=}" | sed -nE '$ s/^[^:]*:"([^"]*)".*/\1/p')
  save "$id"
  [ -z "$BACKUP_KEEP" ] || expire "$id" "$last" || status=$?
  ((${#lacking[@]} == 0)) || die "The snapshot is incomplete. It is tagged so, and is restored only by its ID. It lacks:
$(printf '  %s\n' "${lacking[@]}")"
  return "$status"
}

# After the loss of one member of a cluster, or of another volume, a restore would only throw newer data away.
refuse_to_replace() {
  local known advice='Add --replace to set its data aside.'
  known=$(newest tags)
  [ -z "$known" ] || ! continues "$known" || advice="Add --replace only to go back in time.
This $what was not lost: it is the one of the last backup, and has all that was written since."
  die "The $what is not empty, so nothing was restored. ${before_replace:-}$advice"
}

choose_snapshot() {
  local newer
  [[ $# -le 1 && ${1:-0} =~ ^[0-9a-f]+$ ]] || usage
  require_repository
  snapshot=${1:-$(newest id)}
  if [ -z "$snapshot" ]; then
    # The job may have had another name.
    adopt_jobs "$( (prepare && present_identity) 2>/dev/null)" 25
    snapshot=$(newest id)
  fi
  [ -n "$snapshot" ] || die "$service has no complete snapshot. For another, give its ID from: $run list"
  restic --no-lock snapshots "$snapshot"
  [ $# = 0 ] || return 0
  newer=$(snapshots "${hosts[@]/#/--host=}" | sed -nE "/\"id\":\"$snapshot/,\$ s/.*\"tags\":\[\"incomplete.*\"short_id\":\"([0-9a-f]+).*/\1/p" | tail -n 1)
  [ -z "$newer" ] || echo "warning: the snapshot $newer is newer, but incomplete. To take that one, give its ID." >&2
}

restore_snapshot() {
  local word ids=() known
  for word; do
    case $word in
      --replace | --replace-all) replace=$word ;;
      --database=?*) part=${word#*=} ;;
      --as=?*) copy=${word#*=} ;;
      *) ids+=("$word") ;;
    esac
  done
  choose_snapshot "${ids[@]}"
  prepare
  choose_part
  [ -n "$replace" ] || is_empty || refuse_to_replace
  known=$(newest tags)
  restore "${known//[^0-9a-f-]/}"
}

# Runs with the secret of the stack that has taken the snapshot, and with the variables and mount of another.
copy_snapshot() {
  local known
  [ $# = 1 ] || usage
  choose_snapshot "$1"
  foreign=1 replace=--replace
  prepare
  known=$(newest tags)
  [ -z "$known" ] || ! continues "$known" 2>/dev/null ||
    die "Nothing was copied: the target is the $what that $service backs up. If it is only a clone of that, delete it first."
  choose_part
  restore ''
}

main() {
  # Waits for restic, which removes its lock.
  trap 'exit 143' TERM
  case ${1:-now} in
    now | accept) back_up "${1:-now}" ;;
    list) require_repository && restic --no-lock snapshots ;;
    restore) restore_snapshot "${@:2}" ;;
    copy) copy_snapshot "${@:2}" ;;
    verify)
      choose_snapshot "${@:2}"
      guard_room &
      verify
      echo "Verified the snapshot ${snapshot:0:8} in $SECONDS s."
      ;;
    *) usage ;;
  esac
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
snapshot='' replace='' part='' copy='' foreign='' made=() now=$(date -u +%Y%m%d_%H%M%S)
reserve=$(free_bytes) reserve=$((reserve > 4 << 30 ? 2 << 30 : reserve / 2))
# shellcheck source-path=SCRIPTDIR source=repository.sh
. /backup/repository.sh
read_secret
[ "${1:-}" != restic ] || exec "$@"
# The names under which the job has saved. All get this stack's prefix: a copy of the project has the same variable.
stack=$(printf %.50s "${BACKUP_STACK:+${BACKUP_STACK}_}") hosts=("$service")
read -ra formerly <<<"${BACKUP_FORMERLY:-}"
for name in "${formerly[@]}"; do hosts+=("$(printf %.50s "$stack${name#"$stack"}")"); done
# shellcheck source-path=SCRIPTDIR source=postgres.sh
. "/backup/$BACKUP_KIND.sh"
# A container's signals reach only its first process.
trap 'trap "" INT TERM; kill -TERM 0; wait; exit 130' INT TERM
main "$@" &
wait $!
