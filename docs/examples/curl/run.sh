#!/usr/bin/env bash
# Starts a temporary node, and then sends, receives and acknowledges a message. Needs waystation, curl and jq.
set -euo pipefail

# The node ends when this script closes the command's input.
coproc waystation local-cluster serve --dir "$(mktemp -d)"
read -r ready <&"${COPROC[0]}"
[[ $ready == READY* ]] || { echo "$ready" >&2 && exit 1; }
echo create-topic orders >&"${COPROC[1]}"
read -r _ <&"${COPROC[0]}"
topic=${ready##*http=}/topics/orders

post() { curl --silent --show-error --fail-with-body --noproxy '*' -X POST "$@"; }

post "$topic/messages?tag=new&key=4711" --data-binary 'two tickets' > /dev/null
message=$(post "$topic/groups/billing/receive?waitSeconds=20" | jq '.messages[0]')
echo "Received: $(jq -r .body <<< "$message")"
post "$topic/groups/billing/acknowledge?receipt=$(jq -r .receipt <<< "$message")" > /dev/null
