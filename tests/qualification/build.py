"""The Maven build under test: its identity, its test classes, and the command that Surefire would run them with."""
import hashlib
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parents[2]
STATE = ROOT / "target/qualify"
RUNNER = Path(__file__).with_name("SuiteRunner.java")
POM = {"": "http://maven.apache.org/POM/4.0.0"}
SUREFIRE = "build//plugin[artifactId='maven-surefire-plugin']/configuration"


class Unit(NamedTuple):
    """The tests of one top-level class that belong to one suite."""
    suite: str
    module: str
    test: str


def digest(paths):
    total = hashlib.sha256()
    for path in sorted(filter(Path.is_file, paths)):
        total.update(bytes(path.relative_to(ROOT)) + path.read_bytes())
    return total.hexdigest()[:12]


def outputs_digest():
    directories = [f"{module}/target/{name}" for module in MODULES for name in ("classes", "test-classes")]
    directories += ["installer/target/waystation/bin", "installer/target/waystation/etc"]
    paths = [path for directory in directories for path in (ROOT / directory).rglob("*")]
    return digest(paths + [ROOT / module / "target/test.classpath" for module in MODULES] + [RUNNER])


def update():
    """Builds with all static checks, unless neither the sources nor the outputs have changed since the last call."""
    files = subprocess.check_output(["git", "ls-files", "-coz", "--exclude-standard"], cwd=ROOT, text=True)
    sources = digest(ROOT / name for name in files.split("\0"))
    stamp = STATE / "built"
    if not stamp.exists() or stamp.read_text() != sources + outputs_digest():
        if subprocess.call(["mvn", "-B", "-ntp", "-Pfull", "-DskipTests", "verify"], cwd=ROOT):
            sys.exit("The build failed.")
        stamp.write_text(sources + outputs_digest())


def find_jdk():
    for home in [Path(os.environ.get("JAVA_HOME", "/")), *sorted(Path("/usr/lib/jvm").glob("*"))]:
        if (home / "release").is_file() and 'JAVA_VERSION="25' in (home / "release").read_text():
            return home
    sys.exit("No JDK 25 found; set JAVA_HOME.")


def read_pom(module):
    return ElementTree.parse(ROOT / module / "pom.xml")


def children(module, path):
    """Returns the text of each element below a path, from the root POM and then from the module's."""
    return {element.tag.partition("}")[2]: element.text or ""
            for pom in (read_pom("."), read_pom(module)) for element in pom.findall(path + "/*", POM)}


def class_path(module):
    target = ROOT / module / "target"
    return f"{target}/test-classes:{target}/classes:" + (target / "test.classpath").read_text().strip()


def has_tests(module):
    return (ROOT / module / read_pom(module).findtext("build/testSourceDirectory", "src/test/java", POM)).is_dir()


MODULES = [element.text for element in read_pom(".").findall("modules/module", POM)]


class Build:
    """What Maven left in the target directories. Builds with equal classes have the same id."""

    def __init__(self, overrides):
        self.overrides = overrides
        self.modules = list(filter(has_tests, MODULES))
        for module in self.modules:
            if not (ROOT / module / "target/test.classpath").exists():
                sys.exit(f"The tests of {module} are not built; run 'mvn verify -DskipTests'.")
        self.id = outputs_digest()
        self.jdk = find_jdk()
        self.directory = STATE / self.id
        if not (self.directory / "runner/SuiteRunner.class").exists():
            subprocess.run([self.jdk / "bin/javac", "-cp", class_path(self.modules[0]), "-d", self.directory / "runner", RUNNER],
                           check=True)

    def units(self):
        return [unit for module in self.modules for unit in self.units_of_module(module)]

    def units_of_class(self, name):
        """The name may include the end of a package. Only the modules that have such a class are searched by JUnit."""
        file = name.replace(".", "/") + ".class"
        return [unit for module in self.modules if any((ROOT / module / "target/test-classes").rglob(file))
                for unit in self.units_of_module(module) if f".{unit.test}".endswith("." + name)]

    def units_of_module(self, module):
        listing = self.directory / (module.replace("/", "-") + ".units")
        if not listing.exists():
            command, environment = self.runner(module, "short")
            subprocess.run([*command, "list", listing], cwd=ROOT / module, env=environment, check=True)
        return [Unit(suite, module, test) for suite, test in map(str.split, listing.read_text().splitlines())]

    def runner(self, module, suite):
        """Returns the command and the environment of SuiteRunner, from Surefire's configuration in the POMs."""
        base = ROOT / module
        given = self.overrides if suite == "short" else self.overrides | {"suite": suite}
        values = {"project.basedir": str(base), "project.build.directory": str(base / "target"),
                  "project.version": read_pom(".").findtext("version", None, POM), **children(module, "properties")}
        if suite != "short":
            values |= children(module, "profiles/profile[id='suite']/properties")
            values |= children(module, f"profiles/profile/activation/property[value='{suite}']/../../properties")
        values |= given

        def expand(text):
            return re.sub(r"[$@]\{(.*?)}", lambda match: expand(values[match[1]]), text)

        def configured(name):
            return {key: expand(text) for key, text in children(module, f"{SUREFIRE}/{name}").items()}

        properties = {"basedir": base} | configured("systemPropertyVariables") | given
        command = [self.jdk / "bin/java", "-ea", *expand(children(module, SUREFIRE)["argLine"]).split(),
                   *(f"-D{key}={value}" for key, value in properties.items()),
                   "-cp", f"{class_path(module)}:{self.directory}/runner", "SuiteRunner"]
        return command, os.environ | {"JAVA_HOME": str(self.jdk)} | configured("environmentVariables")
