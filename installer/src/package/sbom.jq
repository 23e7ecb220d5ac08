# Completes Maven's SBOM with what is shipped without being a Maven dependency.
def component($type; $name; $version; $purl; $license):
  "\($purl)@\($version)" as $ref
  | {type: $type, "bom-ref": $ref, name: $name, version: $version, purl: $ref, licenses: [{expression: $license}]};

(.components[] | select(.group == "org.lmdbjava" and .name == "native") | .version | sub("-.*"; "")) as $lmdb
| .metadata.component.version = $version
| .components += [
    component("platform"; "openjdk"; $java; "pkg:generic/openjdk"; "GPL-2.0-only WITH Classpath-exception-2.0"),
    component("library"; "lmdb"; $lmdb; "pkg:generic/lmdb"; "OLDAP-2.8"),
    component("library"; "uplot"; $uplot; "pkg:npm/uplot"; "MIT"),
    component("library"; "vaadin-prod-bundle"; $vaadin; "pkg:maven/com.vaadin/vaadin-prod-bundle"; "Apache-2.0"),
    ($front_end[0].npmModules | to_entries[]
      | component("library"; .key; .value; "pkg:npm/\(.key | sub("@"; "%40"))"; null) | del(.licenses))
  ]
