#!/usr/bin/env bash
# Usage: inventory.sh PROJECT TREE WORK
# Writes the CycloneDX SBOM and the third-party notices of a staged tree to its docs/ directory.
# Fails if a license is missing or not allowed.
set -euo pipefail
project=$1 tree=$2 work=$3
here=$(dirname "$0")
# This library contains the standard text of each license.
spdx_version=2.0.1
spdx=$project/target/java-spdx-library-$spdx_version.jar
maven_bom=$project/target/bom.json
sbom=$tree/docs/sbom.cdx.json

property() {
  sed -n "s|.*<$1>\(.*\)</$1>.*|\1|p" "$project/pom.xml" "$project/webapp/pom.xml"
}

if [[ ! -f $maven_bom || -n $(find "$project" -name target -prune -o -name pom.xml -newer "$maven_bom" -print) ]]; then
  (cd "$project" && "$MVN" -B -ntp -q -pl installer -am org.cyclonedx:cyclonedx-maven-plugin:2.9.3:makeAggregateBom \
    -DoutputFormat=json -DprojectType=application -DincludeProvidedScope=false -DincludeBomSerialNumber=false)
fi

[[ -f $spdx ]] || (cd "$project" && "$MVN" -B -ntp -q -N dependency:copy \
  -Dartifact="org.spdx:java-spdx-library:$spdx_version" -DoutputDirectory=target)

mkdir -p "$work"/{jars,texts}
unzip -p "$tree"/bundles/*/waystation-webapp-*.jar META-INF/VAADIN/config/stats.json > "$work/front-end.json"
jq -f "$here/sbom.jq" --slurpfile front_end "$work/front-end.json" --arg version "$(cat "$tree/VERSION")" \
  --arg java "$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$tree/runtime/release")" \
  --arg vaadin "$(property vaadin.version)" --arg uplot "$(property uplot.version)" "$maven_bom" > "$work/sbom.json"

# Exit code 11 of unzip means that the jar has no such entry.
extract() {
  unzip -qq -o -C "$@" 2> /dev/null || (($? == 11))
}

# Every jar that is shipped, including those embedded in bundles and resource adapters.
find "$tree" -path "$tree/runtime" -prune -o -name '*.[jr]ar' -exec ln -sf -t "$work/jars" {} \;
for jar in "$work"/jars/waystation-*.[jr]ar; do
  extract -j "$jar" '*.jar' -d "$work/embedded"
done
mv -f "$work"/embedded/*.jar "$work/jars"

jq -r '.components[] | "\(.name)-\(.version)"' "$work/sbom.json" > "$work/listed"
if unlisted=$(find "$work/jars" -name '*.jar' ! -name 'waystation-*' -printf '%f\n' | grep -vFf "$work/listed"); then
  echo "package.sh: shipped but missing from the SBOM: ${unlisted//$'\n'/ }; rebuild without --no-build" >&2
  exit 1
fi

for jar in "$work"/jars/*.jar; do
  extract "$jar" '*license*' '*notice*' '*copying*' -x '*.class' '*.js' '*.br' '*.gz' -d "$work/texts/${jar##*/}"
done

jq -f "$here/licenses.jq" --slurpfile policy "$here/licenses.json" \
  --arg with_text "$(find "$work/texts" -type f -iname 'license*' -printf '%P\n' | cut -d/ -f1)" "$work/sbom.json" > "$sbom"

mkdir "$work/texts/standard"
jq -r '[.components[].properties[]? | select(.name == "waystation:license").value] | unique[]' "$sbom" | while read -r id; do
  unzip -p "$spdx" "resources/stdlicenses/$id.json" | jq -er .licenseText > "$work/texts/standard/$id"
done

{
  printf 'Waystation includes the following third-party software.\n'
  printf 'The licenses of the Java runtime are in runtime/legal.\n'
  printf 'After the list come the license files of the jars, and the standard texts (standard/ID).\n'
  printf 'A standard text applies with the copyright notice that the list gives.\n\n'
  jq -r '.components | sort_by(.purl)[] | select(.group != "io.waystation")
    | "\([.group // empty, .name] | join(":")) \(.version)",
      (.licenses[]? | "    " + (.expression // (.license | [.id // .name, .url // empty] | join(" ")))),
      (.copyright // empty | "    " + .),
      (.properties[]? | select(.name == "waystation:license") | "    Text: standard/" + .value),
      (.externalReferences[]? | select(.type == "vcs") | "    Source: " + .url)' "$sbom"
  cd "$work/texts"
  declare -A first_with
  find . -type f -printf '%P\0' | sort -z | xargs -0 sha256sum | while read -r digest file; do
    printf '\n======== %s\n' "$file"
    if [[ -v first_with[$digest] ]]; then
      echo "Same text as ${first_with[$digest]}."
    else
      first_with[$digest]=$file
      iconv -f UTF-8 "$file" &> /dev/null && encoding=UTF-8 || encoding=ISO-8859-1
      iconv -f "$encoding" -t UTF-8 "$file"
    fi
  done
} > "$tree/docs/THIRD-PARTY-NOTICES.txt"
