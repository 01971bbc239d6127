# shellcheck shell=sh disable=SC2154
# A kernel without CONFIG_NF_CONNTRACK_TIMEOUT refuses each transaction that has a "ct timeout".
case " $* " in
  *" -f "*) ;;
  *) exec "$real" "$@" ;;
esac
for file; do :; done
script=$(cat "$file")
case $script in
  *"ct timeout"*) echo "Error: Could not process rule: No such file or directory" >&2; exit 1 ;;
esac
printf '%s\n' "$script" | "$real" "$@"
