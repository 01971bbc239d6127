#!/bin/sh
# Runs one task and writes down what becomes of it.
#
#   supervise.sh DIR LIMIT LAUNCH COMMAND...
#
# DIR is the task's directory, LAUNCH the script that becomes the task. Made here: started/ (once and for all), started/supervisor and
# started/task (their lines of /proc/PID/stat), stdout.log and stderr.log with one older file of
# LIMIT bytes each, and at the end exit (the exit code).

dir=$1 limit=$2 launch=$3
shift 3

# Of two supervisors for one task the second one ends here.
mkdir "$dir/started" 2>/dev/null || exit 0

# What ends the task must not end the one who writes down how it ended.
trap '' HUP INT QUIT TERM USR1 USR2

# The room for the exit code is taken now: when the task ends, the disk may be full.
echo '   ' >"$dir/exit.new" || exit 1

read -r stat <"/proc/$$/stat"
printf '%s\n' "$stat" >"$dir/started/supervisor.new" || exit 1
mv "$dir/started/supervisor.new" "$dir/started/supervisor"

size() {
  set -- $(wc -c <"$1")
  echo "$1"
}

# What a full disk does not take is lost, and is read all the same: a task whose output nobody reads
# would end. Returns when the file takes output again, and fails at the end of the input.
skip() {
  while byte=$(dd bs=1 count=1 | od -An -to1) && [ -n "$byte" ]; do
    (printf '\n%s\n%b' 'waggle: output is missing here: the node could not write it' "\\0${byte# }" >>"$1") && return
    dd bs=65536 count=1 >/dev/null
  done
  return 1
}

# dd passes each piece on as it comes; a call that adds nothing has met the end of the input.
# (true, not the colon: a shell ends where that one cannot open its file.)
pump() {
  while :; do
    if true >>"$1" && have=$(size "$1") && dd bs=65536 count=$(((limit - have) / 65536 + 1)) >>"$1"; then
      [ "$(size "$1")" -gt "$have" ] || return 0
    else
      skip "$1" || break
    fi
    [ "$(size "$1")" -lt "$limit" ] || mv "$1" "$1.1"
  done 2>/dev/null
  exec cat >/dev/null
}

# Open to the task's user, who may write to /dev/stdout by its name; nobody else comes into this directory.
mkfifo -m 622 "$dir/started/out" "$dir/started/err" || exit 1
pump "$dir/stdout.log" <"$dir/started/out" &
out=$!
pump "$dir/stderr.log" <"$dir/started/err" &
err=$!

# In the foreground: a shell makes its background commands deaf to SIGINT and SIGQUIT for ever.
(
  trap - HUP INT QUIT TERM USR1 USR2
  exec setsid env -i sh "$launch" "$dir" "$@"
) </dev/null >"$dir/started/out" 2>"$dir/started/err"
code=$?

# As with a container: when the first process ends, all end.
read -r task rest <"$dir/started/task" && kill -9 "-$task" 2>/dev/null

# Somebody who left the session may still hold the output open: do not wait for that.
(
  sleep 2
  kill -9 "$out" "$err"
) >/dev/null 2>&1 &
guard=$!
wait "$out" "$err" 2>/dev/null
kill "$guard" 2>/dev/null

printf '%-3s\n' "$code" 1<>"$dir/exit.new"
mv "$dir/exit.new" "$dir/exit"
