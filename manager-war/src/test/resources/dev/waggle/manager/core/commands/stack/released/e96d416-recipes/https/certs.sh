#!/bin/sh
# Keeps a certificate for each name in the services' rules. Needs only lego 4 and BusyBox.
#
# The secret https_state holds accounts/, pem/NAME (chain and key) and ca/NAME (who issued it).
# Storing it replaces this task.
set -u
cd /tmp || exit
if [ -n "${ACME_CA:-}" ]; then
  [ -e root.crt ] || echo "$ACME_CA" | base64 -d >root.crt
  export LEGO_CA_CERTIFICATES=/tmp/root.crt LEGO_CA_SYSTEM_CERT_POOL=true
fi

now() { date +%s; }
api() { path=$1; shift; timeout 10 wget -qO- --header "Token: $(cat /run/secrets/https_token)" "$@" "http://https_api:2375$path"; }
report() { echo "$1 $2" >>problems; }
checksum() { find accounts pem -type f ! -path '*/keys/*' -exec md5sum {} + | sort | md5sum; }
pack() { tar -czf - accounts pem ca; }
has_room() { [ "$(pack | wc -c)" -lt 450000 ]; } # of a secret's 500 kB; renewals may need the rest

# A task that was replaced, as on a machine that was cut off, has an outdated state.
is_current() { api "/v1.44/tasks?filters=%7B%22id%22:%5B%22$TASK%22%5D%7D" | grep -q '"DesiredState":"running"'; }

# Sets $begin and $end from the first two times of the form YYMMDDhhmmssZ in a text.
parse_dates() {
  # shellcheck disable=SC2046 # two words
  set -- $(echo "$1" | grep -oE '[0-9]{12}Z' | sed -E 's/(.{10})(..)Z/20\1.\2/')
  [ $# -ge 2 ] && begin=$(date -ud "$1" +%s) && end=$(date -ud "$2" +%s)
}
read_dates() { parse_dates "$(sed -n '/END/q; /BEGIN/!p' "pem/$1" | base64 -d | tr -c 0-9Z ' ')"; }
is_fresh() { grep -sqxF "$LEGO_SERVER" "ca/$1" && read_dates "$1" && [ "$(now)" -lt $((end - (end - begin) / 3)) ]; }

# An unused certificate stays while it can, because CAs limit how often a name gets one.
prune() {
  find pem -type f | cut -d / -f 2 | while read -r name; do
    grep -qxF "$name " names || { read_dates "$name" && [ "$(now)" -lt "$end" ] && has_room; } || rm -f "pem/$name" "ca/$name"
  done
}

# A load balancer may redirect to HTTPS, where the name has no certificate yet.
leads_here() { [ "$(timeout 3 wget -qO- --no-check-certificate "http://$1/.well-known/acme-challenge/ping" 2>/dev/null)" = OK ]; }
ASTRAY="port 80 of this name does not lead to the proxies; check its A and AAAA records"
REFUSED="no new certificate could be ordered"

# Waits 30 s, then four times as long: up to an hour, or a day if the name does not lead here.
# Let's Encrypt allows a name five failures an hour, and in the long run one a day.
postpone() {
  pause=30
  [ ! -e "retry/$1" ] || pause=$(($(cut -d ' ' -f 2 "retry/$1") * 4))
  if [ $pause -gt 3600 ]; then
    if leads_here "$1"; then pause=3600; else rm -f "reached/$1"; fi
  fi
  [ $pause -le 86400 ] || pause=86400
  echo "$(($(now) + pause)) $pause" >"retry/$1"
  echo "$1: $2 (next try in $pause s)"
}

# A name that begins to lead here is ordered at once. The others wait their turn, and are not left out:
# behind a NAT only the CA may reach them.
probe() {
  if leads_here "$1"; then
    touch "reached/$1"; rm -f "retry/$1"
    echo "$1: it leads here, and a certificate is being ordered"
  elif [ ! -e "retry/$1" ]; then
    postpone "$1" "$ASTRAY"
  fi
}

order() {
  [ -e "pem/$1" ] || has_room || { report "$1" "the secret https_state is full, so remove other names"; return; }
  astray=$ASTRAY
  [ ! -e "reached/$1" ] || astray=
  if [ ! -e "retry/$1" ] || [ "$(now)" -ge "$(cut -d ' ' -f 1 "retry/$1")" ]; then
    if timeout 120 /lego --path . --accept-tos --http --pem --domains "$1" run >log 2>&1 </dev/null && mv certificates/*.pem "pem/$1"; then
      echo "$LEGO_SERVER" >"ca/$1"; rm -f "retry/$1"
      echo "$1: issued; the proxies load it in a moment"
      return
    fi
    ! grep -q accountDoesNotExist log || rm -rf accounts/*
    postpone "$1" "${astray:+$astray. }$(grep . log | tail -n 2 | sed -E 's|^[0-9/]+ [0-9:]+ ||' | tr -s '\n\t' ' ' | sed 's/ $//')"
  fi
  report "$1" "${astray:-$REFUSED}"
}

# The same bytes restart nothing, except a service that a rollback has left with older ones.
store() {
  [ "$(checksum)" = "$packed" ] || { pack >state && packed=$(checksum); } || return
  printf '{"Data":"%s"}' "$(base64 <state | tr -d '\n')" >body
  is_current && api /waggle/v1/secrets/https_state/replace --header Content-Type:application/json --post-file body >/dev/null
}

# Prints the metrics, with the dates of the certificates that clients get.
measure() {
  for name in $wanted; do
    [ -e "pem/$name" ] || continue
    if parse_dates "$(api "/served?name=$name" | grep -v 'TRAEFIK DEFAULT CERT')"; then
      echo "https_certificate_not_before_seconds{name=\"$name\"} $begin"
      echo "https_certificate_not_after_seconds{name=\"$name\"} $end"
    else
      report "$name" "the proxies do not serve its certificate yet"
    fi
  done
  sed -E 's/([^ ]+) (.*)/https_name_failing{name="\1",reason="\2"} 1/' problems
  api /routes
  echo "https_last_check_seconds $(now)"
}

check() {
  grep ' .' names >problems
  wanted=$(sed -n 's/ $//p' names)
  due=$(for name in $wanted; do is_fresh "$name" || echo "$name"; done)
  prune
  (for name in $due; do [ -e "reached/$name" ] || probe "$name" & done; wait)
  for name in $due; do [ ! -e "reached/$name" ] || order "$name"; done
  # New certificates do not wait for the orders that are likely to fail.
  [ "$(checksum)" != "$packed" ] || for name in $due; do [ -e "reached/$name" ] || order "$name"; done
  if store; then
    cmp -s state /run/secrets/https_state || return
    next=$(($(now) + 30))
  elif ! cmp -s state /run/secrets/https_state; then
    report https_state "new certificates are not stored yet"
  fi
  measure >metrics.new && mv metrics.new metrics
  # A deploy quotes a name's last line, and that of postpone says more.
  cmp -s problems logged || grep -vF -e "$ASTRAY" -e "$REFUSED" problems | sed 's/ /: /'
  cp problems logged
}

case ${1:-} in
  metrics) # answers one request
    timeout 5 awk 'length < 2 { exit }'
    printf 'HTTP/1.0 200 OK\r\nContent-Type: text/plain; version=0.0.4\r\n\r\n'
    exec cat metrics ;;
  terms) # for setup: without --accept-tos lego only reads the CA's directory, and names the terms
    said=$(/lego --http-timeout 5 --path trial --http --domains trial.invalid run 2>&1 </dev/null)
    echo "$said" | grep -o 'TOS at.*' && exit
    echo "$said" | grep . | tail -n 1
    exit 10 ;;
esac

trap exit TERM
mkdir -p accounts pem ca retry reached
cat /run/secrets/https_state >state
[ "$(head -c 5 state)" = empty ] || tar -xzf state || exit
packed=$(checksum) next=0
echo "https_last_check_seconds $(now)" >metrics
while :; do nc -ll -p 9100 -e sh "$0" metrics; sleep 1; done &
while :; do
  if api /names >listed && sort -u listed >latest && { ! cmp -s latest names || [ "$(now)" -ge $next ]; } && is_current; then
    mv latest names
    check
  fi
  sleep 5 & wait $!
done
