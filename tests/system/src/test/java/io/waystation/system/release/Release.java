package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.Locations;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** An installation directory of the current build or of a {@link Released} commit. */
record Release(Path tree) {

    static final Release CURRENT = new Release(Locations.installation());

    private static final long COMMAND_MINUTES_MAX = 30;

    /** Builds a commit from the Git history, unless an earlier test has already built it. */
    static synchronized Release build(String commit) throws IOException, InterruptedException {
        Path source = source(commit);
        Path tree = source.resolve("installer/target/waystation");
        Path built = source.resolve("built");
        if (Files.notExists(built)) {
            buildModule(source, "installer");
            Files.createFile(built);
        }
        return new Release(tree);
    }

    /** Builds the sample plugin of a commit against that commit's SPI, and returns its jar. */
    static synchronized Path buildSamplePlugin(String commit)
            throws IOException, InterruptedException {
        Path source = source(commit);
        Path jar = source.resolve("plugins/sample-strategy/target/sample-strategy-1.0.0.jar");
        if (Files.notExists(jar)) {
            buildModule(source, "plugins/sample-strategy");
        }
        return jar;
    }

    /** Returns the directory of a commit's manual. */
    static synchronized Path manual(String commit) throws IOException, InterruptedException {
        return source(commit).resolve("docs");
    }

    private static Path source(String commit) throws IOException, InterruptedException {
        Path source = Locations.root().resolve("tests/system/target/release-" + commit);
        Path extracted = source.resolve("extracted");
        if (Files.notExists(extracted)) {
            String archive = Files.createDirectories(source).resolve("source.tar").toString();
            execute(
                    new ProcessBuilder("git", "archive", "-o", archive, commit)
                            .directory(Locations.root().toFile()));
            execute(new ProcessBuilder("tar", "-xf", archive, "-C", source.toString()));
            keepClassPaths(source);
            Files.createFile(extracted);
        }
        return source;
    }

    /** Makes a quick build write the class paths from which the packages' javadoc is generated. */
    private static void keepClassPaths(Path source) throws IOException {
        Path pom = source.resolve("pom.xml");
        Files.writeString(
                pom,
                Files.readString(pom).replaceAll("<skip>[^<]*</skip>(\\s*<outputFile>)", "$1"));
    }

    private static void buildModule(Path source, String module)
            throws IOException, InterruptedException {
        String command = "mvn -B -q package -Dquick -Dmaven.test.skip -am -pl " + module;
        execute(new ProcessBuilder(command.split(" ")).directory(source.toFile()));
    }

    Path program() {
        return tree.resolve("bin/waystation");
    }

    /** Runs a {@code waystation} command that must succeed, and returns its standard output. */
    String run(Path home, String... arguments) throws IOException, InterruptedException {
        if (equals(CURRENT) && !needsProcess(List.of(arguments))) {
            Outcome outcome = CommandLine.runOnNode(home, arguments);
            assertEquals(0, outcome.code(), () -> List.of(arguments) + ": " + outcome);
            return outcome.out();
        }
        return execute(command(home, arguments));
    }

    /**
     * The status and backup commands write to System.out, and the list of removals has the columns
     * that a script sees only if that stream is redirected.
     */
    private static boolean needsProcess(List<String> arguments) {
        return List.of("status", "backup").contains(arguments.getFirst())
                || arguments.contains("removals");
    }

    /** Runs a {@code waystation} command that may fail, and returns its exit code. */
    int exitCode(Path home, String... arguments) throws IOException, InterruptedException {
        return equals(CURRENT)
                ? CommandLine.runOnNode(home, arguments).code()
                : command(home, arguments)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor();
    }

    /** Starts a node, and does not wait for it. */
    Process startNode(Path home, Path output) throws IOException {
        return command(home, "run")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    private ProcessBuilder command(Path home, String... arguments) {
        ProcessBuilder command = new ProcessBuilder(program().toString(), "--home=" + home);
        command.command().addAll(List.of(arguments));
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return command;
    }

    /** Runs a process that must succeed, and returns its standard output. */
    static String execute(ProcessBuilder command) throws IOException, InterruptedException {
        Path out =
                Files.createTempFile(
                        Files.createDirectories(Locations.servers()), "release", ".out");
        Path err = Files.createTempFile(Locations.servers(), "release", ".err");
        Process process = command.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        try {
            assertTrue(
                    process.waitFor(COMMAND_MINUTES_MAX, TimeUnit.MINUTES),
                    command.command()::toString);
        } finally {
            process.destroyForcibly();
        }
        String output = Files.readString(out);
        assertEquals(
                0, process.exitValue(), command.command() + ": " + output + Files.readString(err));
        return output;
    }

    /** Returns the jar of a module, or the archive of a resource adapter. */
    Path jar(String module) throws IOException {
        return Stream.of(jars("lib"), jars("clients"), jars("bundles/30-waystation"))
                .flatMap(List::stream)
                .filter(jar -> jar.toFile().getName().startsWith("waystation-" + module + "-"))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the jar of the {@code javax} or the {@code jakarta} JMS API. */
    static Path jmsApi(String flavour) {
        return jarOf(flavour + ".jms.Message");
    }

    private static Path jarOf(String className) {
        try {
            return Path.of(
                    Class.forName(className)
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI());
        } catch (ClassNotFoundException | URISyntaxException e) {
            throw new IllegalStateException(className + " is not on the class path", e);
        }
    }

    /**
     * Returns a class loader for a module of this release and its libraries, isolated from the
     * test's class loader.
     */
    URLClassLoader classLoader(String module) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : classPath(module)) {
            urls.add(jar.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /**
     * Returns a class loader for a module's jar that shares only a standard API with the test.
     *
     * @param api the prefix of the API's class names
     */
    URLClassLoader classLoaderSharing(String module, String api) throws IOException {
        URL[] jar = {jar(module).toUri().toURL()};
        return new URLClassLoader(jar, ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                return name.startsWith(api) ? Class.forName(name) : super.findClass(name);
            }
        };
    }

    private List<Path> classPath(String module) throws IOException {
        return switch (module) {
            case "jms-javax", "jms-jakarta" ->
                    List.of(jar(module), jmsApi(module.substring("jms-".length())));
            case "openmessaging" -> List.of(jar(module), jarOf("io.openmessaging.api.Message"));
            case "test" -> List.of(jar(module));
            default -> jars("lib");
        };
    }

    List<Path> jars(String directory) throws IOException {
        try (Stream<Path> files = Files.list(tree.resolve(directory))) {
            return files.filter(file -> file.toString().matches(".*\\.[jr]ar")).toList();
        }
    }
}
