# Adds the image's Debian packages to an SBOM. Each line of $packages has a name, a version and a source package.
# These are separate programs and system libraries, so the list of licenses that our libraries may have does not apply.
def main_license: {
  "base-files": "GPL-2.0-or-later",
  "busybox": "GPL-2.0-only",
  "gcc-14": "GPL-3.0-or-later WITH GCC-exception-3.1",
  "glibc": "LGPL-2.1-or-later AND GPL-2.0-or-later",
  "mawk": "GPL-2.0-only",
  "tini": "MIT",
  "zlib": "Zlib"
}[.] // ("package.sh: record the license of \(.) in installer/src/package/image/sbom.jq\n" | halt_error(1));

.components += [
  $packages | rtrimstr("\n") | split("\n")[] | split(" ") as [$name, $version, $source]
  | "pkg:deb/debian/\($name | @uri)@\($version | @uri)?arch=\($architecture)&distro=debian-13" as $purl
  | {type: "library", "bom-ref": $purl, $name, $version, $purl, licenses: [{expression: ($source | main_license)}]}
]
