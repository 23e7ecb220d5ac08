#!/bin/sh
# Creates the class data archive lib/classes.jsa of the installation $1, from a node that leads a Raft group and stores
# a message. $2 is a working directory. The archive saves about a fifth of the CPU time of a start.
set -eu
tree=$1
work=$2

rm -rf "$work" "$tree/lib/classes.jsa"
mkdir -p "$work"
log=$work/log

tell() {
  "$tree/bin/waystation" "$@" >> "$log" 2>&1 || {
    echo "Failed to create the class data archive, because 'waystation $*' failed:"
    cat "$log"
    "$tree/bin/waystation" local-cluster stop --dir "$work/cluster" > /dev/null 2>&1 || true
    exit 1
  }
}

export WAYSTATION_JVM_OPTIONS="-XX:ArchiveClassesAtExit=$tree/lib/classes.jsa"
tell local-cluster start --dir "$work/cluster" --nodes 1 --strategy raft
tell send --home "$work/cluster/n1" first "a message"
tell local-cluster stop --dir "$work/cluster"
rm -rf "$work"
