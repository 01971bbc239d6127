# shellcheck shell=bash
# What postgres.sh and mysql.sh share. Each defines dump, and names its dump_file.
export what=database dump_file

# Prints the variable, or the file that NAME_FILE names, or the default.
setting() {
  local file=$1_FILE
  if [ -n "${!file:-}" ]; then cat "${!file}"; else printf %s "${!1:-$2}"; fi
}

# Waits for a server that is starting. If it does not answer, the next query says why.
await() {
  local end=$((SECONDS + 120))
  until "$@" &>/dev/null || ((SECONDS > end)); do sleep 2; done
}

# Unlike with a pipe, restic stores no snapshot if the command fails. The database may have been replaced since its check.
save() {
  # shellcheck disable=SC2046 # several names
  export -f $(compgen -A function)
  # shellcheck disable=SC2016 # the inner shell expands it
  with_lock backup "${@:2}" --stdin-filename "$dump_file" --stdin-from-command -- \
    bash -c 'dump && [ "$(identity)" = "$1" ]' - "$1"
}

fetch() { restic --no-lock dump "$1" "/$dump_file"; }
