#!/bin/sh
# Becomes the task: launch.sh DIR WHERE COMMAND... WHERE is the directory that it runs in. Its
# variables are in DIR/env, so that none shows in a list of processes. COMMAND reads them as its
# descriptor 3, once it is the task's user: until then they could have root load what others wrote.
dir=$1 where=$2
shift 2
read -r stat <"/proc/$$/stat"
# Without this file the task would get no stop signal.
printf '%s\n' "$stat" >"$dir/started/task.new" || exit 126
mv "$dir/started/task.new" "$dir/started/task"
# The node's protection from the OOM killer is not for its tasks.
echo 0 2>/dev/null >"/proc/$$/oom_score_adj"
cd "$where" || exit 126
exec "$@" 3<"$dir/env"
