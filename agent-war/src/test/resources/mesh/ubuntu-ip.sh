# shellcheck shell=sh disable=SC2154
# Ubuntu's iproute2 6.1 on kernel 6.14 or newer: it crashes when it prints the details of a VXLAN device.
case " $* " in
  *" -d "*) if "$real" "$@" | grep -q vxlan; then exit 139; fi ;;
esac
exec "$real" "$@"
