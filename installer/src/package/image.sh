#!/usr/bin/env bash
# Usage: image.sh TREE WORK ARCHITECTURE GZIP_LEVEL OUTPUT
# Writes a staged tree as an OCI archive, with its SBOM and a Compose file. Runs no program of the target.
# See docs/design/build.md#container-image.
set -euo pipefail
shopt -s inherit_errexit
tree=$1 work=$2 architecture=$3 level=$4 output=$5
sources=$(dirname "$0")/image
version=$(< "$tree/VERSION")
name=localhost/waystation:${version//[~+]/-}
result=$output/waystation-$version-image-$architecture
base=$work/base program=$work/program/opt/waystation layout=$work/layout
user=10001

stage_base() {
  local deb applet mode=chrootless
  ((EUID)) || mode=root
  mkdir -p "$work/debs" "$base"/{dev,proc,sys,tmp,var/lib/dpkg}
  # shellcheck disable=SC2016
  DEBS=$work/debs mmdebstrap --variant=extract --mode=$mode --architectures="$architecture" \
    --include=base-files,busybox,libc-bin,libstdc++6,tini,zlib1g --skip=chroot/mount --skip=essential/unlink \
    --extract-hook='cp "$1"/var/cache/apt/archives/*.deb "$DEBS"' \
    trixie "$work/download" ${DEBIAN_MIRROR:+"$DEBIAN_MIRROR"} < /dev/null &> "$work/download.log" ||
    { echo "package.sh: cannot download the image's base: $(tail "$work/download.log")" >&2 && exit 1; }
  # Only the packages' own files are used; mmdebstrap's tree also has this machine's name and mirrors.
  for deb in "$work"/debs/*.deb; do
    dpkg-deb --extract "$deb" "$base"
    # Vulnerability scanners read this file.
    printf '%s\nStatus: install ok installed\n\n' "$(dpkg-deb --field "$deb")" >> "$base/var/lib/dpkg/status"
  done
  rm -rf "$base"/usr/lib/*/gconv "$base"/usr/share/{lintian,man}
  for applet in cat chmod chown cp date df dirname du env find grep gzip head hostname id kill less ln ls mkdir mv \
    netstat nslookup ps readlink rm sed sh sleep tail tar test top touch vi; do
    ln -s busybox "$base/usr/bin/$applet"
  done
  ln -s /opt/waystation/bin/waystation "$base/usr/bin"
  printf 'root:x:0:0::/root:/bin/sh\nwaystation:x:%s:%s::/var/lib/waystation:/bin/sh\n' $user $user > "$base/etc/passwd"
  printf 'root:x:0:\nwaystation:x:%s:\n' $user > "$base/etc/group"
  echo 'hosts: files dns' > "$base/etc/nsswitch.conf"
  touch "$base"/etc/{hosts,resolv.conf}
  chmod 1777 "$base/tmp"
}

stage_program() {
  mkdir -p "${program%/*}"
  cp -a "$tree" "$program"
  rm -rf "$program"/{maven,sdk/javadoc}
  sed -i -e 's|<!-- Standard error.*|<!-- Standard output: kept by the container engine. -->|' \
    -e "/<appender name=\"console\"/,/<\/appender>/{s/System.err/System.out/; s/WARN/INFO/; s/{HH:mm:ss.SSS}/{yyyy-MM-dd'T'HH:mm:ss.SSSXXX}/}" \
    "$program/etc/logback.xml"
  chmod -R go-w,a+rX "$program"
}

list_base() {
  # shellcheck disable=SC2016
  dpkg-query --admindir="$base/var/lib/dpkg" -Wf '${Package} ${Version} ${source:Package} ${source:Version}\n' > "$work/packages"
  jq -f "$sources/sbom.jq" --rawfile packages "$work/packages" --arg architecture "$architecture" \
    "$tree/docs/sbom.cdx.json" > "$result.cdx.json"
  cp "$result.cdx.json" "$program/docs/sbom.cdx.json"
  {
    printf '\n======== The base of the container image\n'
    printf 'These programs of Debian 13 are unmodified. Their licenses are in /usr/share/doc/*/copyright.\n'
    awk '{ print $1, $2 "\n    Source: apt-get source " $3 "=" $4 }' "$work/packages"
  } >> "$program/docs/THIRD-PARTY-NOTICES.txt"
}

# archive DIRECTORY OWNER TAR_ARGUMENT...
archive() {
  tar -C "$1" --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner="$2" --group="$2" --numeric-owner "${@:3}"
}

digest() {
  sha256sum < "$1" | cut -d' ' -f1
}

# add_blob TYPE: stores standard input, and prints its descriptor.
add_blob() {
  local file sum
  file=$(mktemp -p "$work")
  cat > "$file"
  sum=$(digest "$file")
  jq -n --arg mediaType "application/vnd.oci.image.$1" --arg digest "sha256:$sum" --argjson size "$(stat -c %s "$file")" '$ARGS.named'
  chmod 644 "$file"
  mv "$file" "$layout/blobs/sha256/$sum"
}

write_layers() {
  local layer
  archive "$base" 0 -cf "$work/base.tar" .
  # An engine gives a new volume the owner of its mount point.
  install -d -m 750 "$work/volume/var/lib/waystation"
  archive "$work/volume" $user -rf "$work/base.tar" ./var/lib/waystation
  archive "$work/program" 0 -cf "$work/program.tar" ./opt
  for layer in "$work"/{base,program}.tar; do
    echo "\"sha256:$(digest "$layer")\"" >> "$work/diff-ids"
    gzip -n "-$level" < "$layer" | add_blob layer.v1.tar+gzip >> "$work/layers"
  done
}

write_metadata() {
  jq --arg architecture "$architecture" --arg version "$version" --arg user $user:$user --slurpfile diff_ids "$work/diff-ids" '{
      created: (env.SOURCE_DATE_EPOCH | tonumber | todate), $architecture, os: "linux", rootfs: {type: "layers", $diff_ids},
      config: (.User = $user | .Labels["org.opencontainers.image.version"] = $version)}' "$sources/config.json" |
    add_blob config.v1+json |
    jq --slurpfile layers "$work/layers" \
      '{schemaVersion: 2, mediaType: "application/vnd.oci.image.manifest.v1+json", config: ., $layers}' > "$work/manifest"
  add_blob manifest.v1+json < "$work/manifest" |
    jq --arg name "$name" --arg architecture "$architecture" '{schemaVersion: 2, manifests: [. + {
      platform: {$architecture, os: "linux"},
      annotations: {"io.containerd.image.name": $name, "org.opencontainers.image.ref.name": ($name | split(":")[1])}}]}' > "$layout/index.json"
  echo '{"imageLayoutVersion": "1.0.0"}' > "$layout/oci-layout"
  # Docker without the containerd image store reads only this file.
  jq --arg name "$name" 'def file: "blobs/" + (.digest | sub(":"; "/"));
    [{Config: (.config | file), RepoTags: [$name], Layers: [.layers[] | file]}]' "$work/manifest" > "$layout/manifest.json"
}

mkdir -p "$layout/blobs/sha256"
stage_base
stage_program
list_base
write_layers
write_metadata
archive "$layout" 0 -cf "$result.tar" blobs index.json manifest.json oci-layout
sed "s|@IMAGE@|$name|" "$sources/compose.yaml" > "$output/compose.yaml"
