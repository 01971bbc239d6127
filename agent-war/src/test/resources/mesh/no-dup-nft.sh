# shellcheck shell=sh disable=SC2154
# A kernel without the module nft_dup_ipv6.
case " $* " in
  *" -f "*) ;;
  *) exec "$real" "$@" ;;
esac
for file; do :; done
script=$(cat "$file")
case $script in
  *"dup to"*) echo "Error: Could not process rule: No such file or directory" >&2; exit 1 ;;
esac
printf '%s\n' "$script" | "$real" "$@"
