#!/bin/bash
# Until its first pass: is this member the primary, or able to replace it? That paces an update.
# Afterwards: does Patroni run? A failing check kills the task, and no member is ready during a failover.
set -o pipefail
ask() { curl -fsSm 5 "http://127.0.0.1:8008/$1"; }
if [ -e /tmp/ready ]; then
  ask liveness
else
  ask read-only-quorum | jq -e '.role == "primary" or .replication_state == "streaming"' && touch /tmp/ready
fi
