# Adds the facts of licenses.json ($policy) to an SBOM, and fails unless every library may be shipped.
# The keys of its "components" are regular expressions for package URLs.
# $with_text names the jars that contain a license file, one per line.

def complete:
  reduce ($policy[0].components | to_entries[]) as {$key, $value} (.;
    if .purl | test("^pkg:(\($key))@") then
      (select($value.license).licenses = [{expression: $value.license}])
      | (select($value.copyright).copyright = "Copyright (c) \($value.copyright)")
    else . end);

# As in Maven, several licenses are alternatives.
def alternatives:
  [.licenses[]? | .expression // .license.id // .license.name // empty
    | sub("^\\((?<inner>[^()]*)\\)$"; .inner)
    | if contains("(") then . else split(" OR ")[] end];

# The allowed alternative that comes first in the policy, as a list of identifiers; null if there is none.
def chosen:
  $policy[0].allowed as $allowed
  | alternatives | map(split(" AND ") | select(. - $allowed == [])) | min_by(.[0] as $id | $allowed | index($id));

def has_copyright: .copyright or ("\(.name)-\(.version).jar" | IN($with_text | split("\n")[]));

def problem:
  if alternatives == [] then "has no license"
  elif chosen == null then "has a license that is not allowed: \(alternatives | join(" or "))"
  elif chosen - $policy[0].needCopyright != chosen and (has_copyright | not) then "has no copyright notice"
  else empty end;

# The Java runtime carries its own licenses.
def libraries: .components[] | select(.name != "openjdk");

libraries |= complete
| [libraries | "package.sh: \(.purl) \(problem)\n"] as $problems
| if $problems != [] then
    ($problems | add) + "Remove the library, or record its license in installer/src/package/licenses.json.\n" | halt_error(1)
  else
    libraries |= (.properties += [{name: "waystation:license", value: chosen[]}])
  end
