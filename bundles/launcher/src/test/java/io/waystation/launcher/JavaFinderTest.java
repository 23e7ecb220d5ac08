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

/** Tests how {@code bin/waystation} selects a Java runtime. */
class JavaFinderTest {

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

    /** Runs {@code waystation version} with the given JAVA_HOME and no {@code java} on the PATH. */
    private NodeProcess run(Path javaHome) throws IOException {
        Path bin = Files.createDirectories(directory.resolve("path"));
        for (String tool : List.of("sh", "readlink", "dirname")) {
            Path found =
                    Files.exists(Path.of("/usr/bin", tool))
                            ? Path.of("/usr/bin", tool)
                            : Path.of("/bin", tool);
            Files.copy(found, bin.resolve(tool), StandardCopyOption.COPY_ATTRIBUTES);
        }
        ProcessBuilder builder = tree.command("version");
        builder.environment().put("PATH", bin.toString());
        return NodeProcess.of(builder, javaHome, directory.resolve("home"));
    }
}
