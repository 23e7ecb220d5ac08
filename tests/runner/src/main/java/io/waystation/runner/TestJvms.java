package io.waystation.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prepares JVMs for {@link SuiteRunner} from Surefire's configuration in the POMs, so that a test
 * runs as it does with {@code -Dtest}. Not thread-safe.
 *
 * @param overrides the properties that the user has set
 */
record TestJvms(Reactor reactor, Map<String, String> overrides) {

    private static final String SUREFIRE =
            "build//plugin[artifactId='maven-surefire-plugin']/configuration";
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{(.*?)}");

    /** Returns a JVM that lacks only the arguments of {@link SuiteRunner}. */
    ProcessBuilder prepare(String module, String suite) throws IOException {
        Path base = reactor.root().resolve(module);
        Map<String, String> given = new LinkedHashMap<>(overrides);
        if (!suite.equals(Unit.SHORT)) {
            given.put("suite", suite);
        }
        Map<String, String> values = properties(module, suite);
        values.putAll(given);
        String javaHome = System.getProperty("java.home");
        List<String> command = new ArrayList<>(List.of(javaHome + "/bin/java", "-ea"));
        String flags = Objects.requireNonNull(inherited(module, SUREFIRE).get("argLine"));
        command.addAll(List.of(expand(flags, values).strip().split("\\s+", -1)));
        command.add("-Dbasedir=" + base);
        inherited(module, SUREFIRE + "/systemPropertyVariables")
                .forEach((key, text) -> command.add("-D" + key + "=" + expand(text, values)));
        given.forEach((key, text) -> command.add("-D" + key + "=" + text));
        command.addAll(List.of("-cp", classPath(module), "io.waystation.runner.SuiteRunner"));
        ProcessBuilder jvm = new ProcessBuilder(command).directory(base.toFile());
        jvm.environment().put("JAVA_HOME", javaHome);
        inherited(module, SUREFIRE + "/environmentVariables")
                .forEach((key, text) -> jvm.environment().put(key, expand(text, values)));
        return jvm;
    }

    private Map<String, String> properties(String module, String suite) {
        Path base = reactor.root().resolve(module);
        Map<String, String> values = new HashMap<>(inherited(module, "properties"));
        values.put("project.basedir", base.toString());
        values.put("project.build.directory", base.resolve("target").toString());
        values.put("project.version", reactor.parent().text("version").orElseThrow());
        if (!suite.equals(Unit.SHORT)) {
            values.putAll(inherited(module, "profiles/profile[id='suite']/properties"));
            String ofSuite = "profiles/profile[activation/property/value='" + suite + "']";
            values.putAll(inherited(module, ofSuite + "/properties"));
        }
        return values;
    }

    private Map<String, String> inherited(String module, String path) {
        Map<String, String> children = reactor.parent().children(path);
        children.putAll(reactor.pom(module).children(path));
        return children;
    }

    private static String expand(String text, Map<String, String> values) {
        return REFERENCE
                .matcher(text)
                .replaceAll(match -> {
                    String value = values.get(match.group(1));
                    if (value == null) {
                        throw new RunnerException("No POM defines " + match.group());
                    }
                    return Matcher.quoteReplacement(expand(value, values));
                });
    }

    private String classPath(String module) throws IOException {
        Path target = reactor.root().resolve(module).resolve("target");
        Path libraries = target.resolve("test.classpath");
        if (!Files.exists(libraries)) {
            throw new RunnerException(
                    "The tests of " + module + " are not built; run 'mvn verify -DskipTests'.");
        }
        return String.join(
                ":",
                target.resolve("test-classes").toString(),
                target.resolve("classes").toString(),
                Files.readString(libraries).strip(),
                reactor.root().resolve("tests/runner/target/classes").toString());
    }
}
