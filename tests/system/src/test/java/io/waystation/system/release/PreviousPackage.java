package io.waystation.system.release;

import java.io.IOException;
import java.nio.file.Path;

/** Builds the package of release 0.3 from the Git history, with that release's own script. */
public final class PreviousPackage {
    private PreviousPackage() {}

    /** Writes the {@code .deb} and its checksums to a directory. */
    public static void buildDeb(Path output) throws IOException, InterruptedException {
        // An installed tree would not do, because it lacks the script.
        Path script =
                Release.build(Released.THIRD.commit())
                        .tree()
                        .resolve("../../package.sh")
                        .normalize();
        ProcessBuilder command =
                new ProcessBuilder(
                        script.toString(),
                        "--no-build",
                        "--fast",
                        "--output",
                        output.toString(),
                        "deb");
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Release.execute(command);
    }
}
