package io.waystation.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Tests how {@code bin/waystation} selects a Java runtime, and the flags that depend on it. */
class JavaFinderTest {

    private static final List<String> AFFECTED =
            List.of(
                    "25",
                    "25.0.3",
                    "25.0.4.1",
                    "25.0.5",
                    "25.0.5.0.1",
                    "25-ea",
                    "25.0.5.1-ea",
                    "25.0.6-beta",
                    "25.unknown");
    private static final List<String> FIXED =
            List.of("25.0.5.1", "25.0.5.10", "25.0.6", "25.0.10", "25.1");

    private final Path directory;
    private final InstalledTree tree;

    JavaFinderTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.tree = InstalledTree.in(directory, List.of());
        // Patch the script so that it cannot find the JDKs installed on this machine.
        Path script = tree.root().resolve("bin/waystation");
        Files.writeString(
                script,
                Files.readString(script)
                        .replaceAll("/(usr|opt|Library)/(?=[a-z*J])", "/nonexistent/"));
    }

    @Test
    void reportsMissingJavaInOneLine() throws IOException {
        NodeProcess version = run(directory.resolve("no-java"));

        assertEquals(1, version.exitCode());
        assertEquals(1, version.err().lines().count(), version::err);
        assertTrue(version.err().startsWith("waystation: no Java 25 found"), version::err);
        assertTrue(version.err().contains("JAVA_HOME"), version::err);
    }

    @Test
    void skipsOtherJavaVersions() throws IOException {
        Path other = Files.createDirectories(directory.resolve("java-17"));
        Files.writeString(other.resolve("release"), "JAVA_VERSION=\"17.0.15\"\n");
        Path java =
                Files.writeString(
                        Files.createDirectories(other.resolve("bin")).resolve("java"),
                        "#!/bin/sh\n");
        assertTrue(java.toFile().setExecutable(true));

        assertEquals(1, run(other).exitCode());
    }

    @Test
    void usesBundledRuntime() throws IOException {
        Path runtime = Files.createDirectories(tree.root().resolve("runtime/bin"));
        Path real = Path.of(System.getProperty("java.home"));
        Files.copy(real.resolve("release"), runtime.resolveSibling("release"));
        Path java =
                Files.writeString(
                        runtime.resolve("java"),
                        "#!/bin/sh\nexec '" + real + "/bin/java' \"$@\"\n");
        assertTrue(java.toFile().setExecutable(true));

        NodeProcess version = run(directory.resolve("no-java"));
        assertEquals(0, version.exitCode(), version::err);
        assertTrue(version.out().startsWith("waystation "), version::out);
    }

    @Test
    void runsThroughSymbolicLink() throws IOException {
        Path link =
                Files.createSymbolicLink(
                        directory.resolve("ws"), tree.root().resolve("bin/waystation"));

        NodeProcess version =
                NodeProcess.of(
                        new ProcessBuilder(link.toString(), "version"),
                        Path.of(System.getProperty("java.home")),
                        directory.resolve("home"));
        assertEquals(0, version.exitCode(), version::err);
    }

    @Test
    void disablesTheBase64IntrinsicsBeforeTheFixedRelease() throws IOException {
        for (String version : AFFECTED) {
            assertBase64Flag(true, version);
        }
        for (String version : FIXED) {
            assertBase64Flag(false, version);
        }
    }

    /** Checks a node and a command, and each source of the version. */
    private void assertBase64Flag(boolean expected, String version) throws IOException {
        String number = version.split("-", 2)[0];
        Path jdk =
                fakeJava(
                        version,
                        "JAVA_RUNTIME_VERSION=\"%s+9-LTS\"\nJAVA_VERSION=\"%s\"\n"
                                .formatted(version, number));
        assertEquals(expected, hasBase64Flag(jdk, "run"), version);
        assertEquals(expected, hasBase64Flag(jdk, "status"), version);

        Path linked = fakeJava(version, "JAVA_VERSION=\"" + version + "\"\n");
        assertEquals(expected, hasBase64Flag(linked, "status"), version + ", from jlink");

        Files.delete(linked.resolve("release"));
        assertEquals(expected, hasBase64Flag(linked, "status"), version + ", from -version");
    }

    @Test
    void theRealJvmRunsWithoutTheBase64Intrinsics() throws IOException {
        Path old = fakeJava("25.0.3", "JAVA_VERSION=\"25.0.3\"\n");
        Files.writeString(
                old.resolve("bin/java"),
                "#!/bin/sh\nexec '%s/bin/java' -XX:+PrintFlagsFinal \"$@\"\n"
                        .formatted(System.getProperty("java.home")));

        NodeProcess version = run(old);

        assertEquals(0, version.exitCode(), version::err);
        assertEquals("", version.err());
        assertTrue(
                version.out()
                        .lines()
                        .anyMatch(line ->
                                line.matches(
                                        ".* UseBASE64Intrinsics += false .*command" + " line.*")),
                version::out);
    }

    private boolean hasBase64Flag(Path javaHome, String command) throws IOException {
        NodeProcess java = run(javaHome, command);
        assertEquals(0, java.exitCode(), java::err);
        return java.out().lines().anyMatch("-XX:-UseBASE64Intrinsics"::equals);
    }

    /** Creates a Java home whose {@code java} prints its version or its arguments. */
    private Path fakeJava(String version, String release) throws IOException {
        Path home = Files.createTempDirectory(directory, "java");
        Files.writeString(home.resolve("release"), release);
        Path java =
                Files.writeString(
                        Files.createDirectory(home.resolve("bin")).resolve("java"),
                        """
                        #!/bin/sh
                        [ "$1" != -version ] || echo 'openjdk version "%s" 2026-04-21 LTS' >&2
                        for argument in "$@"; do echo "$argument"; done
                        """
                                .formatted(version));
        assertTrue(java.toFile().setExecutable(true));
        return home;
    }

    private NodeProcess run(Path javaHome) throws IOException {
        return run(javaHome, "version");
    }

    /** Runs a command with the given JAVA_HOME and no {@code java} on the PATH. */
    private NodeProcess run(Path javaHome, String command) throws IOException {
        Path bin = Files.createDirectories(directory.resolve("path"));
        for (String tool : List.of("sh", "readlink", "dirname")) {
            Path found =
                    Files.exists(Path.of("/usr/bin", tool))
                            ? Path.of("/usr/bin", tool)
                            : Path.of("/bin", tool);
            if (Files.notExists(bin.resolve(tool))) {
                Files.copy(found, bin.resolve(tool), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        ProcessBuilder builder = tree.command(command);
        builder.environment().put("PATH", bin.toString());
        return NodeProcess.of(builder, javaHome, directory.resolve("home"));
    }
}
