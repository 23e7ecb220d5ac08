#!/usr/bin/env bash
# Usage: repository.sh PROJECT TREE WORK JDK
# Writes the Maven repository maven/ and sdk/javadoc/ of a staged tree. The libraries are hard links, which take no space.
set -euo pipefail
project=$1 tree=$2 work=$3 jdk=$4
bundles=$project/bundles
version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' "$tree/sdk/waystation-spi.pom")
short_run=(-J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC)

# archive DIRECTORY JAR: without compression, so that the package can compress across the files.
archive() {
  find "$1" -exec touch -d "@$SOURCE_DATE_EPOCH" {} +
  (cd "$1" && find . -type f | sort | TZ=UTC zip -q -0 -X "$2" -@)
}

# copy_sources NAME MODULE
copy_sources() {
  mkdir -p "$work/$1"
  cp -r "$bundles/$2/src/main/java" "$work/$1/sources"
}

# document NAME 'MODULE...' PACKAGE...: archives the copied sources and their javadoc. The modules give the class path.
document() {
  local name=$1 module libraries class_path=''
  for module in $2; do
    libraries=$bundles/$module/target/test.classpath
    [[ -f $libraries ]] || { echo "package.sh: $libraries is missing; build without -Dquick" >&2 && exit 1; }
    class_path+=${class_path:+:}$(< "$libraries")
  done
  "$jdk/bin/javadoc" "${short_run[@]}" "@$(dirname "$0")/javadoc.options" -windowtitle "waystation-$name $version" \
    -classpath "$class_path" -sourcepath "$work/$name/sources" -d "$work/$name/javadoc" "${@:3}" >&2
  archive "$work/$name/sources" "$work/$name/sources.jar"
  archive "$work/$name/javadoc" "$work/$name/javadoc.jar"
}

# add ARTIFACT SUFFIX FILE
add() {
  local file=$tree/maven/io/waystation/waystation-$1/$version/waystation-$1-$version$2
  mkdir -p "${file%/*}"
  ln "$3" "$file"
  sha1sum < "$file" | cut -d' ' -f1 > "$file.sha1"
}

# add_library ARTIFACT JAR_DIRECTORY POM [NAME]
add_library() {
  add "$1" .jar "$tree/$2/waystation-$1-$version.jar"
  add "$1" .pom "$3"
  add "$1" -sources.jar "$work/${4:-$1}/sources.jar"
  add "$1" -javadoc.jar "$work/${4:-$1}/javadoc.jar"
}

for name in spi wire client openmessaging test; do
  copy_sources "$name" "$name"
  document "$name" "$name" -subpackages "$(find "$work/$name/sources" -mindepth 1 -maxdepth 1 -printf '%f\n' | paste -sd:)"
done
copy_sources jms-javax jms
document jms-javax jms io.waystation.jms
copy_sources jms-jakarta jms
find "$work/jms-jakarta" -name '*.java' -exec sed -i 's/javax\.jms/jakarta.jms/g' {} +
document jms-jakarta 'jms jms/jakarta' io.waystation.jms
copy_sources spring-boot jms/spring-boot
document spring-boot jms/spring-boot io.waystation.jms.boot

cp -r "$project/installer/target/poms" "$work"
add bom .pom "$work/poms/waystation-bom.pom"
add_library spi lib "$tree/sdk/waystation-spi.pom"
for name in wire client; do
  add_library "$name" lib "$work/poms/waystation-$name.pom"
done
add_library test clients "$work/poms/waystation-test.pom"
for name in jms-javax jms-jakarta openmessaging; do
  add_library "$name" clients "$tree/clients/waystation-$name-$version.pom"
done
for name in spring-boot-starter spring-boot3-starter; do
  add_library "$name" clients "$tree/clients/waystation-$name-$version.pom" spring-boot
done
rm -rf "$tree/sdk/javadoc"
mv "$work/spi/javadoc" "$tree/sdk/javadoc"
