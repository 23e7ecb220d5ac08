package io.waystation.system.release;

import java.io.IOException;
import java.nio.file.Path;

/** The package of the last release, which that release's own script builds from the Git history. */
public final class PreviousPackage {
    private PreviousPackage() {}

    /** Returns the highest feature level that the release supports. */
    public static int level() {
        return Released.LATEST.level();
    }

    /** Writes the {@code .deb} and its checksums to a directory. */
    public static void buildDeb(Path output) throws IOException, InterruptedException {
        ProcessBuilder command =
                new ProcessBuilder(
                        script().toString(),
                        "--no-build",
                        "--fast",
                        "--output",
                        output.toString(),
                        "deb");
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Release.execute(command);
    }

    /** Builds the release, and returns its {@code package.sh}, which an installed tree lacks. */
    public static Path script() throws IOException, InterruptedException {
        return Release.build(Released.LATEST.commit())
                .tree()
                .resolve("../../package.sh")
                .normalize();
    }
}
