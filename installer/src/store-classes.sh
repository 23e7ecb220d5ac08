#!/bin/sh
# Usage: store-classes.sh [INSTALLATION [TEMPORARY_DIRECTORY]]
#
# Creates the class archives in lib/, with which a node and the commands start faster. For that, it runs a temporary
# node on free loopback ports.
set -eu
tree=$(cd "${1:-$(dirname "$0")/..}" && pwd)
rm -f "$tree/lib/classes.jsa" "$tree/lib/command-classes.jsa"
work=$(mktemp -d "${2:-${TMPDIR:-/tmp}}/store-classes.XXXXXX")
log=$work/log

tell() {
  "$tree/bin/waystation" "$@" >> "$log" 2>&1 || {
    echo "Failed to create the class archives, because 'waystation $*' failed:"
    sed '/\[aot/d' "$log"
    "$tree/bin/waystation" local-cluster stop --dir "$work/cluster" > /dev/null 2>&1 || true
    exit 1
  }
}

# The archives must hold no machine code, because they run on other processors, and no profiles of this untypical load.
portable="-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTRecordTraining"
node="$portable -XX:AOTConfiguration=$work/node.config"

export WAYSTATION_JVM_OPTIONS="$node -XX:AOTMode=record"
tell local-cluster start --dir "$work/cluster" --nodes 1 --strategy raft
(
  export JDK_JAVA_OPTIONS="$portable -XX:AOTCacheOutput=$work/command-classes.jsa"
  tell train-class-archive --home "$work/cluster/n1"
)
tell local-cluster stop --dir "$work/cluster"
# This JVM only writes the archive. In the node's own, that could outlast the timeout of the stop.
export WAYSTATION_JVM_OPTIONS="$node -XX:AOTMode=create -XX:AOTCache=$work/classes.jsa"
tell run --home "$work/cluster/n1"
mv "$work/classes.jsa" "$work/command-classes.jsa" "$tree/lib"
rm -rf "$work"
