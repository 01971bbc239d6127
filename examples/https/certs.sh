#!/bin/sh
# Keeps a certificate for each name in the services' rules. Needs only lego 4 and BusyBox.
#
# The secret https_state holds accounts/, pem/NAME (chain and key) and ca/NAME (who issued it). A user's own
# certificate is own/NAME, and covers/NAME lists its names. Storing it replaces this task.
set -u
cd /tmp || exit
dns=/run/secrets/https_dns
if [ -n "${ACME_CA:-}" ]; then
  [ -e root.crt ] || echo "$ACME_CA" | base64 -d >root.crt
  export LEGO_CA_CERTIFICATES=/tmp/root.crt LEGO_CA_SYSTEM_CERT_POOL=true
fi

now() { date +%s; }
api() { path=$1; shift; timeout 10 wget -qO- --header "Token: $(cat /run/secrets/https_token)" "$@" "http://https_api:2375$path"; }
report() { echo "$1 $2" >>problems; }
checksum() { find accounts pem own -type f ! -path '*/keys/*' -exec md5sum {} + | sort | md5sum; }
pack() { tar -czf - accounts pem ca own covers; }
unpack() {
  mkdir -p accounts pem ca own covers
  cat /run/secrets/https_state >state
  [ "$(head -c 5 state)" = empty ] || tar -xzf state || exit
  packed=$(checksum)
}
has_room() { [ "$(pack | wc -c)" -lt 450000 ]; } # of a secret's 500 kB; renewals may need the rest

# A task that was replaced, as on a machine that was cut off, has an outdated state.
is_current() { api "/v1.44/tasks?filters=%7B%22id%22:%5B%22$TASK%22%5D%7D" | grep -q '"DesiredState":"running"'; }

# Sets $begin and $end from the first two times of the form YYMMDDhhmmssZ in a text.
parse_dates() {
  # shellcheck disable=SC2046 # two words
  set -- $(echo "$1" | grep -oE '[0-9]{12}Z' | sed -E 's/(.{10})(..)Z/20\1.\2/')
  [ $# -ge 2 ] && begin=$(date -ud "$1" +%s) && end=$(date -ud "$2" +%s)
}
read_dates() { parse_dates "$(sed -n '/END/q; /BEGIN/!p' "$1" | base64 -d | tr -c 0-9Z ' ')"; }
is_fresh() { grep -sqxF "$LEGO_SERVER" "ca/$1" && read_dates "pem/$1" && [ "$(now)" -lt $((end - (end - begin) / 3)) ]; }
read_served() { parse_dates "$(api "/served?name=$(echo "$1" | sed 's/^\*/waggle-check/')" | grep -v 'TRAEFIK DEFAULT CERT')"; }
is_own() { grep -rqxF -e "$1" -e "*.${1#*.}" covers; }
is_wildcard() { [ "${1#\*}" != "$1" ]; }
has_dns() { grep -q ^DNS_PROVIDER= $dns; }

# An unused certificate stays while it can, because CAs limit how often a name gets one.
prune() {
  find pem -type f | cut -d / -f 2 | while read -r name; do
    if is_own "$name" || ! { grep -qxF "$name " names || { read_dates "pem/$name" && [ "$(now)" -lt "$end" ] && has_room; }; }; then
      rm -f "pem/$name" "ca/$name"
    fi
  done
}

# A load balancer may redirect to HTTPS, where the name has no certificate yet.
leads_here() { ! is_wildcard "$1" && [ "$(timeout 3 wget -qO- --no-check-certificate "http://$1/.well-known/acme-challenge/ping" 2>/dev/null)" = OK ]; }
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
  elif [ ! -e "retry/$1" ] && ! has_dns && ! is_wildcard "$1"; then
    postpone "$1" "$ASTRAY"
  fi
}

# Runs lego with the challenge $1, and writes the file $1.log. A provider's error may quote its credentials.
lego() (
  seconds=120 log=$1.log
  if [ "$1" = dns ]; then
    while IFS= read -r line; do export "${line?}"; done <$dns
    seconds=1200
    set -- "$@" --dns "$DNS_PROVIDER" ${DNS_RESOLVERS:+--dns.resolvers "$DNS_RESOLVERS"}
  else
    set -- "$@" --http
  fi
  shift
  timeout $seconds /lego "$@" run >"$log" 2>&1 </dev/null
  status=$?
  awk 'NR == FNR { value = substr($0, index($0, "=") + 1); if (!/^DNS_/ && length(value) > 7) hidden[value]; next }
    { for (value in hidden) while (at = index($0, value)) $0 = substr($0, 1, at - 1) "***" substr($0, at + length(value)); print }' \
    $dns "$log" >"$log.new" && mv "$log.new" "$log"
  exit $status
)
last_words() { grep . "$1.log" | tail -n 2 | sed -E 's|^[0-9/]+ [0-9:]+ ||' | tr -s '\n\t' ' '; }

order() {
  [ -e "pem/$1" ] || has_room || { report "$1" "the secret https_state is full, so remove other names"; return; }
  astray=$ASTRAY challenges='dns http'
  [ ! -e "reached/$1" ] || astray='' challenges='http dns'
  ! is_wildcard "$1" || astray='' challenges=dns
  if ! has_dns; then
    challenges=http
    ! is_wildcard "$1" || { report "$1" "a wildcard needs the DNS challenge, so run https/setup with DNS_PROVIDER"; return; }
  fi
  if [ ! -e "retry/$1" ] || [ "$(now)" -ge "$(cut -d ' ' -f 1 "retry/$1")" ]; then
    errors=
    for challenge in $challenges; do
      if lego "$challenge" --path . --accept-tos --pem --domains "$1" && mv certificates/*.pem "pem/$1"; then
        echo "$LEGO_SERVER" >"ca/$1"; rm -f "retry/$1"
        echo "$1: issued; the proxies load it in a moment"
        return
      fi
      ! grep -q accountDoesNotExist "$challenge.log" || rm -rf accounts/*
      errors=$errors$(last_words "$challenge")
    done
    postpone "$1" "${astray:+$astray. }${errors% }"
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
    [ -e "pem/$name" ] || is_own "$name" || continue
    if read_served "$name"; then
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
  due=$(for name in $wanted; do is_own "$name" || is_fresh "$name" || echo "$name"; done)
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

# The commands of ./cert. They work on a copy of the stored state. The status 10 refuses, and any other failure is
# tried again: success is reported only by the task that has the new state.
own_ls() {
  find own -type f | sort | while read -r file; do
    read_dates "$file" && echo "${file#own/}  until $(date -ud "@$end" +%F)  for $(paste -sd ' ' "covers/${file#own/}")"
  done
}

own_rm() {
  [ -e "own/$1" ] || return 0
  rm "own/$1" "covers/$1" && store
  return 1
}

own_add() {
  cat >new
  if cmp -s new "own/$1"; then
    read_dates new && dates="$begin $end" && read_served "$1" && [ "$dates" = "$begin $end" ]
    return
  fi
  echo "$2" | tr ' ' '\n' >new.names
  # shellcheck disable=SC2013 # a name is one word
  for old in $(grep -rlxFf new.names covers); do
    lost=$(grep -vxFf new.names "$old" | paste -sd ' ')
    [ -z "$lost" ] || { echo "It would replace the certificate of ${old#*/}, but lacks $lost. Remove that one first." && return 10; }
    rm "$old" "own/${old#*/}"
  done
  mv new "own/$1" && mv new.names "covers/$1" || return
  find pem -type f | while read -r file; do ! is_own "${file#pem/}" || rm -f "$file" "ca/${file#pem/}"; done
  has_room || { echo "The secret https_state is full. Remove names that you do not need." && return 10; }
  store
  return 1
}

case ${1:-} in
  metrics) # answers one request
    timeout 5 awk 'length < 2 { exit }'
    printf 'HTTP/1.0 200 OK\r\nContent-Type: text/plain; version=0.0.4\r\n\r\n'
    exec cat metrics ;;
  terms) # for setup: without --accept-tos lego only reads the CA's directory, and names the terms
    cd "$(mktemp -d)" || exit
    trap 'rm -rf "$PWD"' EXIT
    ! grep . >given || dns=given # new DNS settings, which are not stored yet
    challenge=http
    ! has_dns || challenge=dns
    lego $challenge --http-timeout 5 --path . --domains trial.invalid
    grep -o 'TOS at.*' $challenge.log && exit
    grep . $challenge.log | tail -n 1
    exit 10 ;;
  ask) # for setup: names each address at which no proxy answers. The route comes some seconds after this task
    shift
    for address; do
      case $address in *:*) address=[$address] ;; esac
      { leads_here "$address" || { sleep 10 && leads_here "$address"; } || echo "silent $address"; } &
    done
    wait
    exit ;;
  ls | add | rm)
    cd "$(mktemp -d)" || exit
    trap 'rm -rf "$PWD"' EXIT
    unpack
    "own_$1" "${2:-}" "${3:-}"
    exit ;;
esac

trap exit TERM
mkdir -p retry reached
unpack
next=0
echo "https_last_check_seconds $(now)" >metrics
while :; do nc -ll -p 9100 -e sh "$0" metrics; sleep 1; done &
while :; do
  if api /names >listed && sort -u listed >latest && { ! cmp -s latest names || [ "$(now)" -ge $next ]; } && is_current; then
    mv latest names
    check
  fi
  sleep 5 & wait $!
done
