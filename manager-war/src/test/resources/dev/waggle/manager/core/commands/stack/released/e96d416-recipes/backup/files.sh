# shellcheck shell=bash
# The volume at /data. Its directory .backup holds its identity, and what a restore has set aside.
export what=volume

prepare() {
  grep -q ' /data [^ ]* rw' /proc/mounts || die "Mount the volume at /data, without :ro."
  mkdir -p /data/.backup
  # Else a restore could move the files away under a backup. The lock ends with the container.
  exec 9</data/.backup
  flock -n 9 || die "Another backup or restore of this volume is running. Try again when it has ended."
}

identity() {
  [ -s /data/.backup/id ] || cat /proc/sys/kernel/random/uuid >/data/.backup/id
  cat /data/.backup/id
}

is_empty() { [ -z "$(find /data -path /data/.backup -prune -o ! -type d -print -quit)" ]; }

save() { with_lock backup "${@:2}" --exclude /data/.backup /data; }

move_all() {
  local file
  shopt -s dotglob nullglob
  for file in "$1"/*; do [ "$file" = /data/.backup ] || mv -T "$file" "$2/${file##*/}"; done
}

# Fetches all files before it moves one.
restore() {
  local new=.backup aside=.backup/before_restore_$2
  # The application could swap a directory for a link. So work in one that only root can change, by relative paths.
  mkdir -m 700 "/data/$aside"
  cd -P "/data/$aside" || exit
  [[ $PWD == "/data/$aside" && $(stat -c %u:%a .) == 0:*700 ]] || die "Delete .backup in the volume: it is not this job's."
  trap 'rm -rf .backup; rmdir "$PWD" 2>/dev/null || true' EXIT
  restic --no-lock restore "$1" --include /data --target "$new"
  [ -d "$new/data" ] || die "This snapshot is not of a volume. Choose another from the command list."
  # Without its identity, a half-moved volume is not backed up.
  rm -f /data/.backup/id
  move_all /data .
  move_all "$new/data" /data
  chown "$(stat -c %u:%g "$new/data")" /data
  chmod "$(stat -c %a "$new/data")" /data
  sync -f /data
  echo "Restored the volume. Any former files are in its directory $aside: delete that when you no longer need it."
  echo "If a service that uses the volume is running, restart it now: it may still have the former files open."
}
