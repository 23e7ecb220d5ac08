#!/usr/bin/env bash
# Usage: manual.sh PROJECT DIRECTORY
# Copies the manual, with the changelog and the advisories. Any other link that leaves it becomes text, because the
# sources and tests are not installed.
set -euo pipefail
cp -r "$1/docs/." "$2"
for page in CHANGELOG.md SECURITY.md; do
  sed -E 's|\]\(docs/|](|g' "$1/$page" > "$2/$page"
done
find "$2" -name '*.md' -printf '%d %p\n' | while read -r depth page; do
  sed -Ei 's#\]\(\.\./((\.\./)*(CHANGELOG|SECURITY)\.md)#](\1#g' "$page"
  sed -zEi 's|\[([^][]*)\]\((\.\./){'"$depth"'}([^)#]*)[^)]*\)|\1 (\x60\3\x60 in the source code)|g' "$page"
done
