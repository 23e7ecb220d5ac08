#!/usr/bin/env bash
# Kills one of three nodes under an unmodified RocketMQ client. It uses the build of installer/quickstart.sh.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

if [ $# -gt 0 ] || [ ! -d installer/quickstart/target/lib ]; then
  echo "Usage: installer/failover-demo.sh, without arguments and after installer/quickstart.sh has built the node" >&2
  exit 2
fi

waystation=installer/target/waystation/bin/waystation
cluster=$(mktemp -d "$PWD/installer/target/failover-demo.XXXX")
trap '$waystation local-cluster stop --dir "$cluster/nodes" > /dev/null; echo "The logs are in $cluster"' EXIT

echo "1. Starting three nodes with three broker groups"
ready=$($waystation local-cluster start --dir "$cluster/nodes" --nodes 3 --strategy sync --groups 3 2> "$cluster/start.err" | grep '^READY') || {
  cat "$cluster/start.err" >&2
  exit 1
}
nameservers=$(sed 's/.*nameservers=\([^ ]*\).*/\1/' <<< "$ready")
$waystation topic create orders --home "$cluster/nodes/n2" > /dev/null

echo "2. Sending and receiving with RocketMQ's client at its defaults, and killing n1"
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -Duser.home="$cluster" -cp "installer/quickstart/target/classes:installer/quickstart/target/lib/*" \
  io.waystation.quickstart.FailoverDemo "$nameservers" orders $waystation local-cluster kill n1 --dir "$cluster/nodes" 2> "$cluster/client.err" || {
  cat "$cluster/client.err" >&2
  exit 1
}
