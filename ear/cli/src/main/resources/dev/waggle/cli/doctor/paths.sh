#!/bin/bash
# Sends probes from the network namespaces of containers, and prints the kernel's trace of them.
#
#   paths.sh VXLAN-PORT [PID ADDRESS PORT]...
#
# Port 53 gets a DNS query, any other a bare connect. "answered ADDRESS PORT" follows the trace.
PATH=$PATH:/usr/sbin:/sbin
table='inet waggle_doctor' vxlan=$1
shift

# shellcheck disable=SC2317 # it runs in the container's namespace
attempt() {
  if [ "$2" = 53 ]; then
    # version.bind, which dnsmasq answers itself. The id "WG" selects it for the trace.
    exec 3<>"/dev/udp/$1/53" && printf 'WG\0\0\0\1\0\0\0\0\0\0\7version\4bind\0\0\20\0\3' >&3 && read -r -N 1 <&3
  else
    { exec 3<>"/dev/tcp/$1/$2" && echo accepted; } 2>&1 | grep -q -e accepted -e refused
  fi
}
export -f attempt

# Probes three times, because nft does not report when its trace has started.
probe() {
  for _ in 1 2 3; do
    sleep 0.3
    # shellcheck disable=SC2016
    timeout 2 nsenter -n -t "$1" bash -c 'attempt "$0" "$1"' "$2" "$3" 2>/dev/null && echo "answered $2 $3"
  done
}

matches() {
  echo 'udp dport 53 @th,64,16 0x5747'
  echo "udp dport $vxlan @th,400,16 9" # a frame with the reply of port 9
  while [ $# -gt 0 ]; do
    [ "$3" = 53 ] || echo "iifname \"wb-*\" ip daddr $2 tcp dport $3 tcp flags syn"
    shift 3
  done
}

trap 'nft "delete table $table"' EXIT
nft -f - <<END
table $table {
  chain probes {
    type filter hook prerouting priority -350;
    $(matches "$@" | sed 's/$/ meta nftrace set 1/')
  }
}
END
timeout 15 nft monitor trace 2>/dev/null &
monitor=$!
answers=$(while [ $# -gt 0 ]; do probe "$1" "$2" "$3" & shift 3; done; wait)
kill $monitor
wait
printf '\n%s\nended\n' "$answers"
