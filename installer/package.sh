#!/usr/bin/env bash
# Builds the installable packages. See docs/tasks/operations.md and docs/design/build.md#packages.
set -euo pipefail
umask 022
export LC_ALL=C.UTF-8

usage() {
  cat << 'END'
Usage: installer/package.sh [OPTION]... [deb] [rpm] [tar] [image]

Writes the named packages (default: deb, rpm and tar), each with its own Java runtime, and an SBOM,
third-party notices and SHA256SUMS. "image" is an OCI archive and a Compose file; its base is
downloaded from Debian. The others include a Maven repository of the client libraries.

  --no-build         package installer/target/waystation as it is
  --fast             light compression and no class-data archive, for development
  --version VERSION  default: the Maven version, with -SNAPSHOT replaced by ~<commit time>
  --sign KEY         sign SHA256SUMS, the .rpm and the Maven repository with this GnuPG key
  --target-jdk DIR   take the runtime and the architecture (x86-64 or arm64) from this JDK 25 with jmods/
  --output DIR       default: installer/target

JAVA_HOME selects the JDK 25, MAINTAINER the "Name <address>" in the package metadata,
DEBIAN_MIRROR a mirror or a sources.list file for the image.
END
}

fail() {
  echo "package.sh: $1" >&2
  exit "${2:-1}"
}

# require PROGRAM PACKAGE
require() {
  command -v "$1" > /dev/null || fail "$1 is not installed; install the package '$2'"
}

installer=$(cd "$(dirname "$0")" && pwd -P)
project=$(dirname "$installer")
sources=$installer/src/package
built=$installer/target/waystation
output=$installer/target
maintainer=${MAINTAINER:-Waystation maintainers <maintainers@waystation.invalid>}
build=true fast=false version='' key='' target_jdk='' formats=()
MVN=$(command -v mvn || echo "$project/mvnw")
export MVN

parse_arguments() {
  while (($#)); do
    case $1 in
      --no-build) build=false ;;
      --fast) fast=true ;;
      --version) version=${2:?--version needs a value} && shift ;;
      --output) output=$(realpath -m "${2:?--output needs a directory}") && shift ;;
      --sign) key=${2:?--sign needs a key} && shift ;;
      --target-jdk) target_jdk=$(realpath -m "${2:?--target-jdk needs a directory}") && shift ;;
      deb | rpm | tar | image) formats+=("$1") ;;
      -h | --help) usage && exit ;;
      *) fail "unknown argument '$1'; see --help" 2 ;;
    esac
    shift
  done
  ((${#formats[@]})) || formats=(deb rpm tar)
}

# dpkg and rpm both sort 1.2.0~x before 1.2.0, so a release upgrades its snapshots.
choose_version() {
  : "${SOURCE_DATE_EPOCH:=$(git -C "$project" log -1 --format=%ct 2> /dev/null || date +%s)}"
  export SOURCE_DATE_EPOCH
  if [[ -z $version ]]; then
    version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' "$project/pom.xml")
    version=${version/SNAPSHOT/$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S)}
    version=${version//-/\~}
  fi
  [[ $version =~ ^[0-9][0-9A-Za-z.+~]*$ ]] ||
    fail "invalid version '$version'; start with a digit and use letters, digits, '.', '+' and '~'" 2
}

find_tools() {
  [[ $(uname -s) == Linux ]] || fail "packages can only be built on Linux"
  require jq jq
  require unzip unzip
  require zip zip
  [[ ${formats[*]} != *deb* ]] || require dpkg-deb dpkg
  [[ ${formats[*]} != *rpm* ]] || require rpmbuild rpm
  [[ ${formats[*]} != *image* ]] || require mmdebstrap mmdebstrap
  for jdk in "${JAVA_HOME:-}" /usr/lib/jvm/* /usr/lib64/jvm/* /opt/java/*; do
    if [[ -x $jdk/bin/jlink ]] && grep -qs '^JAVA_VERSION="25[."]' "$jdk/release"; then
      export JAVA_HOME=$jdk
      return
    fi
  done
  fail "no JDK 25 found; set JAVA_HOME to one"
}

# Sets machine and architecture, which are the kernel's and Debian's names for the target.
choose_target() {
  local release=${target_jdk:-$jdk}/release
  grep -qs '^JAVA_VERSION="25[."]' "$release" || fail "$target_jdk is not a JDK 25" 2
  [[ -z $target_jdk || -f $target_jdk/jmods/java.base.jmod ]] ||
    fail "$target_jdk has no jmods/; some vendors offer them as a separate download" 2
  if ! grep -q '^OS_NAME="Linux"' "$release" || grep -q '^LIBC="musl"' "$release"; then
    fail "${release%/*} is not a JDK for Linux with glibc" 2
  fi
  machine=$(sed -n 's/^OS_ARCH="\(.*\)"/\1/p' "$release")
  case $machine in
    x86_64 | amd64) machine=x86_64 architecture=amd64 ;;
    aarch64) architecture=arm64 ;;
    *) fail "the JDK is for '$machine', but Waystation runs on x86-64 and arm64" 2 ;;
  esac
}

# bin/waystation applies the same rule when it starts a JVM.
warn_of_base64_bug() {
  local release=${target_jdk:-$jdk}/release fixed=25.0.5.1 found
  found=$(sed -n 's/^JAVA_RUNTIME_VERSION="\(25[^"+]*\).*/\1/p' "$release")
  [[ -n $found ]] || found=$(sed -n 's/^JAVA_VERSION="\([^"+]*\).*/\1/p' "$release")
  if [[ $found == *[!0-9.]* ]] || ! printf '%s\n' $fixed "$found" | sort -CV; then
    echo "package.sh: warning: the packages will contain JDK $found, whose Base64 decoder can corrupt the heap" \
      "(CVE-2026-114938). Waystation avoids the bug with -XX:-UseBASE64Intrinsics; to remove it, package a released" \
      "JDK $fixed or later" >&2
  fi
}

# sign FILE: writes FILE.asc; with -, signs standard input.
sign() {
  gpg --batch --quiet --local-user "$key" --armor --detach-sign "$1"
}

check_key() {
  require gpg gnupg
  [[ ${formats[*]} != *rpm* ]] || require rpmsign rpm-sign
  sign - < /dev/null > /dev/null || fail "cannot sign with the key '$key'; see 'gpg --list-secret-keys'" 2
}

sign_repository() {
  local file
  for file in "$tree"/maven/io/waystation/*/*/*.{jar,pom}; do
    sign "$file"
  done
}

stage_tree() {
  [[ -x $built/bin/waystation ]] || fail "$built is missing; run without --no-build"
  mkdir "$tree"
  # data/ and log/ are left by a node that ran in the tree; class archives fit only the build's JDK.
  tar -C "$built" -ch --hard-dereference --exclude=./data --exclude=./log --exclude='./lib/*.jsa' . |
    tar -C "$tree" -x --no-same-owner
  # Such a node may also have written its cluster secret to etc/.
  rm -r "${tree:?}/etc"
  cp -r "$project/appliance-config/etc" "$tree/etc"
  "$sources/manual.sh" "$project" "$tree/docs"
  cp -r "$project/appliance-config/monitoring" "$tree/docs"
  cp -r "$project/appliance-config/helm" "$tree/docs"
  sed -i "s/^\(version\|appVersion\): .*/\1: ${version//[~+]/-}/" "$tree/docs/helm/waystation/Chart.yaml"
  echo "$version" > "$tree/VERSION"
}

# store_jar JAR: rewrites a jar without compression, so that the package can compress across its classes.
store_jar() {
  local unpacked nested
  unpacked=$(mktemp -d -p "$work")
  unzip -qq "$1" -d "$unpacked"
  # Only these embed enough to be worth the larger copy that the container extracts.
  if [[ ${1##*/} =~ ^waystation-(backup-libraries|broker|lmdb-binding|management|raft|webapp)- ]]; then
    for nested in "$unpacked"/lib/*.jar; do
      store_jar "$nested"
    done
  fi
  find "$unpacked" -exec touch -d "@$SOURCE_DATE_EPOCH" {} +
  unzip -Z1 "$1" | (cd "$unpacked" && TZ=UTC zip -q -0 -X -nw "$unpacked.jar" -@)
  mv "$unpacked.jar" "$1"
  rm -r "$unpacked"
}

store_program_jars() {
  local jar
  for jar in "$tree"/bundles/*/*.jar "$tree"/lib/*.jar; do
    store_jar "$jar"
  done
}

# The command line, the container and the SDK use some of the same jars. Each package stores a linked file once.
link_duplicates() {
  local jar copy
  for jar in "$tree"/lib/*.jar; do
    for copy in "$tree"/bundles/*/"${jar##*/}"; do
      ! cmp -s "$jar" "$copy" || ln -f "$jar" "$copy"
    done
  done
  ln -f "$tree"/lib/waystation-spi-*.jar "$tree/sdk/waystation-spi.jar"
}

link_runtime() {
  # All of Java SE, because plugins may use any of it; diagnostics; GBK; the console's languages.
  local modules=java.se,jdk.unsupported,jdk.net,jdk.zipfs,jdk.naming.dns,jdk.security.auth,jdk.crypto.cryptoki
  modules+=,jdk.management,jdk.management.agent,jdk.management.jfr,jdk.jcmd,jdk.jdwp.agent
  modules+=,jdk.charsets,jdk.localedata
  "$jdk/bin/jlink" --add-modules "$modules" --include-locales=en,zh --no-header-files --no-man-pages \
    ${target_jdk:+--module-path "$target_jdk/jmods"} --output "$tree/runtime" > "$work/jlink.log" ||
    fail "jlink failed: $(cat "$work/jlink.log")"
  # jlink omits the line by which bin/waystation recognizes an early-access build.
  sed -n '/^JAVA_RUNTIME_VERSION=/p' "${target_jdk:-$jdk}/release" >> "$tree/runtime/release"
  find "$tree/runtime" -name '*.so' -exec chmod 644 {} +
}

# A distribution's JDK needs a newer glibc than a vendor's, and links libraries that the latter includes.
find_dependencies() {
  local lib=$tree/runtime/lib glibc
  glibc=$({ echo 2.28 && LC_ALL=C grep -rahoP --exclude=modules 'GLIBC_\K2\.\d+' "$lib" "$tree/runtime/bin"; } | sort -V | tail -n 1)
  deb_depends="libc6 (>= $glibc)" rpm_requires="glibc >= $glibc"
  if grep -qF libstdc++.so.6 "$lib/server/libjvm.so"; then
    deb_depends+=', libstdc++6' rpm_requires+=', libstdc++.so.6()(64bit)'
  fi
  if grep -qF libz.so.1 "$lib/libzip.so"; then
    deb_depends+=', zlib1g' rpm_requires+=', libz.so.1()(64bit)'
  fi
}

# The JVM ignores a class-data archive if a jar's time differs, so the times are fixed first.
archive_classes() {
  normalize "$tree"
  "$tree/runtime/bin/java" -Xshare:dump > /dev/null
  sh "$tree/lib/store-classes.sh" "$tree" "$work"
}

normalize() {
  chmod -R u+w,go-w,a+rX "$1"
  find "$1" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
}

# stage_system ROOT: the files that the .deb and the .rpm share.
stage_system() {
  local root=$1 linux=$sources/linux share=$1/usr/share
  mkdir -p "$root/usr/lib" "$share"/{bash-completion/completions,doc/waystation,man/man1}
  cp -al "$tree" "$root/usr/lib/waystation"
  mv "$root/usr/lib/waystation/docs" "$share/waystation"
  ln -s ../../share/waystation "$root/usr/lib/waystation/docs"
  ln -s ../../waystation "$share/doc/waystation/manual"
  install -D "$linux/waystation" "$root/usr/bin/waystation"
  install -D -t "$root/usr/lib/waystation/libexec" "$linux"/{post-install,publish-release,open-console}
  install -m 644 -t "$share/waystation" "$linux/floating-address.conf"
  install -D -m 644 -t "$root/etc/waystation" "$tree"/etc/{jvm.options,logback.xml}
  install -D -m 644 -t "$share/applications" "$linux/waystation.desktop"
  gzip -9n < "$linux/waystation.1" > "$share/man/man1/waystation.1.gz"
  "$built/bin/waystation" completion | sed '1{/^#!/d}' > "$share/bash-completion/completions/waystation"
}

package_deb() {
  local root=$work/deb file=waystation_${version}_$architecture.deb compression=(-Zxz -z6)
  ! $fast || compression=(-Zgzip -z1)
  stage_system "$root"
  install -D -m 644 -t "$root/lib/systemd/system" "$sources/linux/waystation.service"
  install -D -m 644 "$sources/deb/lintian-overrides" "$root/usr/share/lintian/overrides/waystation"
  install -m 644 -t "$root/usr/share/doc/waystation" "$sources/deb/copyright"
  printf 'waystation (%s) stable; urgency=medium\n\n  * Waystation %s.\n\n -- %s  %s\n' \
    "$version" "$version" "$maintainer" "$(date -uR -d "@$SOURCE_DATE_EPOCH")" |
    gzip -9n > "$root/usr/share/doc/waystation/changelog.gz"
  install -D -t "$root/DEBIAN" "$sources"/deb/{postinst,prerm,postrm}
  (
    cd "$root"
    cat "$sources/deb/control" - > DEBIAN/control << END
Version: $version
Architecture: $architecture
Depends: $deb_depends, passwd, util-linux (>= 2.33)
Maintainer: $maintainer
Installed-Size: $(du -sk . | cut -f1)
END
    find etc -type f -printf '/%p\n' | sort > DEBIAN/conffiles
    find lib usr -type f -print0 | sort -z | xargs -0 md5sum > DEBIAN/md5sums
  )
  normalize "$root"
  dpkg-deb --root-owner-group "${compression[@]}" --build "$root" "$results/$file" > /dev/null
}

package_rpm() {
  local root=$work/rpm payload=w6T.xzdio
  ! $fast || payload=w1.gzdio
  stage_system "$root"
  install -D -m 644 -t "$root/usr/lib/systemd/system" "$sources/linux/waystation.service"
  normalize "$root"
  rpmbuild -bb --quiet --define "_topdir $work/rpmbuild" --define "_rpmdir $results" \
    --define "_dbpath $work/rpmdb" --define "_binary_payload $payload" --define "staged $root" \
    --define "package_version $version" --define "packager $maintainer" --target "$machine-linux" \
    --define "runtime_requires $rpm_requires" "$sources/rpm/waystation.spec" > /dev/null
  [[ -z $key ]] || rpmsign --addsign --define "__gpg $(command -v gpg)" --define "_gpg_name $key" "$results"/*.rpm > /dev/null
}

package_tar() {
  local level=9
  ! $fast || level=1
  normalize "$tree"
  # The class archives are omitted, because gzip compresses them poorly. lib/store-classes.sh creates them.
  tar -C "$work" -c --sort=name --owner=0 --group=0 --numeric-owner --exclude="waystation-$version/lib/*classes.jsa" \
    "waystation-$version" |
    gzip -n "-$level" > "$results/waystation-$version-linux-$machine.tar.gz"
}

package_image() {
  local level=6
  ! $fast || level=1
  "$sources/image.sh" "$tree" "$work/image" "$architecture" "$level" "$results"
}

publish() {
  local files file
  cp "$tree/docs/sbom.cdx.json" "$results/waystation-$version.cdx.json"
  cp "$tree/docs/THIRD-PARTY-NOTICES.txt" "$results"
  cd "$results"
  files=(*)
  sha256sum "${files[@]}" > SHA256SUMS
  [[ -z $key ]] || sign SHA256SUMS
  mkdir -p "$output"
  rm -f "$output/SHA256SUMS.asc"
  for file in *; do
    mv "$file" "$output"
    echo "$output/$file"
  done
}

parse_arguments "$@"
choose_version
find_tools
choose_target
warn_of_base64_bug
[[ -z $key ]] || check_key
! $build || (cd "$project" && "$MVN" -B -ntp -q clean package -DskipTests -pl installer -am)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree=$work/waystation-$version
results=$work/results
mkdir "$results"

stage_tree
$fast || store_program_jars
link_duplicates
link_runtime
find_dependencies
"$sources/inventory.sh" "$project" "$tree" "$work/inventory"
if [[ ${formats[*]} != image ]]; then
  "$sources/repository.sh" "$project" "$tree" "$work/repository" "$jdk"
  [[ -z $key ]] || sign_repository
fi
# Only the target's JVM can write its archive, and it may not run here.
$fast || [[ -n $target_jdk ]] || archive_classes
for format in "${formats[@]}"; do
  "package_$format"
done
publish
