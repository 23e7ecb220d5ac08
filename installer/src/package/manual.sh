#!/usr/bin/env bash
# Usage: manual.sh PROJECT DIRECTORY
# Copies the manual. A link that leaves it becomes text, because the sources and tests are not installed.
set -euo pipefail
cp -r "$1/docs/." "$2"
find "$2" -name '*.md' -printf '%d %p\n' | while read -r depth page; do
  sed -zEi 's|\[([^][]*)\]\((\.\./){'"$depth"'}([^)#]*)[^)]*\)|\1 (\x60\3\x60 in the source code)|g' "$page"
done
