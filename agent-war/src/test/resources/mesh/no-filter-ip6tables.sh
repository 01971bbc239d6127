# shellcheck shell=sh
# The legacy ip6tables on a kernel without the module ip6table_filter.
echo "can't initialize ip6tables table 'filter'" >&2
exit 3
