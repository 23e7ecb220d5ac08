package io.waystation.system.release;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The package of an earlier release, which that release's own script builds from the Git history.
 */
public enum PreviousPackage {
    LATEST(Released.LATEST),
    FIFTH(Released.FIFTH),
    FOURTH(Released.FOURTH),
    THIRD(Released.THIRD);

    private final Released release;

    PreviousPackage(Released release) {
        this.release = release;
    }

    /** Returns the highest feature level that the release supports. */
    public int level() {
        return release.level();
    }

    /** Writes the {@code .deb} and its checksums to a directory. */
    public void buildDeb(Path output) throws IOException, InterruptedException {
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
    public Path script() throws IOException, InterruptedException {
        return Release.build(release.commit()).tree().resolve("../../package.sh").normalize();
    }
}
