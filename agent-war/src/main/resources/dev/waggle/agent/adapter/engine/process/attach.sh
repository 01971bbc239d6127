#!/bin/sh
# Gives a task a network namespace with a link to each of its bridges, and goes on to launch it.
#
#   attach.sh DIR NAMESERVER ROUTER [BRIDGE LINK MAC ADDRESS]... -- LAUNCH ARGUMENT...
#
# ROUTER and ADDRESS may have a second word for IPv6.
# ROUTER is empty for a task without a way out. The namespace has no name, so the kernel removes it
# after the task's last process, whatever has become of the agent. If a step fails, DIR/started/error
# says why.
set -e
dir=$1
if [ -z "${inside:-}" ]; then
  exec 4>&2 2>"$dir/started/error" 5</proc/self/ns/net
  export inside=1 PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
  exec unshare --net --mount --propagation slave sh "$0" "$@"
fi
nameserver=$2 router=$3
shift 3

host_ip() { nsenter --net=/proc/self/fd/5 ip "$@"; }

ip link set lo up
n=0
while [ "$1" != -- ]; do
  mtu=$(host_ip -o link show dev "$1")
  mtu=${mtu#* mtu }
  mtu=${mtu%% *}
  # By its alias the link finds back into a bridge that had to be made anew.
  host_ip link add "$2" mtu "$mtu" type veth peer name "eth$n" address "$3" mtu "$mtu" netns $$
  host_ip link set "$2" alias "$1" master "$1" up
  host_ip link set "$2" type bridge_slave hairpin on
  ip address add "${4% *}" dev "eth$n"
  [ "$4" = "${4#* }" ] || ip address add "${4#* }" dev "eth$n" nodad
  ip link set "eth$n" up
  n=$((n + 1))
  shift 4
done
for via in $router; do ip route add default via "$via"; done

# As in a container: every user may listen on port 80.
echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
# A client may come by another link than the default route's, whatever the host thinks of that.
echo 2 >/proc/sys/net/ipv4/conf/all/rp_filter
# As in a container: see Keepalive.java.
echo 10 >/proc/sys/net/ipv4/tcp_keepalive_time
echo 10 >/proc/sys/net/ipv4/tcp_keepalive_intvl

# Only the task sees the standard input in place of /etc/$1.
cover() {
  cat >"$dir/started/$1"
  chmod 644 "$dir/started/$1"
  mount -n --bind "$dir/started/$1" "/etc/$1"
}
{
  printf 'nameserver %s\noptions ndots:0\n' "$nameserver"
  grep '^search' /etc/resolv.conf
} | cover resolv.conf
# A module such as systemd's would ask the host's resolver, which knows no service.
[ ! -f /etc/nsswitch.conf ] ||
  sed 's/^hosts:.*/hosts: files dns/' /etc/nsswitch.conf | cover nsswitch.conf

launch=$2
shift 2
rm "$dir/started/error"
exec env -i sh "$launch" "$dir" "$@" 2>&4 4>&- 5<&-
