package io.waystation.launcher.cli.node;

import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Logging;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.zip.ZipOutputStream;

/** The {@code waystation support-bundle} command. */
@Command(
        name = "support-bundle",
        description = {
            "Writes a ZIP file with the node's settings, logs, status and threads, without secrets"
                    + " or messages.",
            "Also works while the node is down."
        })
public final class SupportBundleCommand implements Callable<Integer> {

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--output",
            paramLabel = "FILE",
            description = "A new file. Default: one in the temporary directory.")
    private @Nullable Path output;

    @Override
    public Integer call() throws IOException {
        Logging.mute();
        Home home = GlobalOptions.of(spec).home().requireAccess();
        var ownerOnly =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        Path file =
                output == null
                        ? Files.createTempFile("waystation-support-", ".zip", ownerOnly)
                        : Files.createFile(output.toAbsolutePath(), ownerOnly);
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            new SupportBundle(home, zip).write();
        }
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        out.println(file);
        out.flush();
        return ExitCode.OK;
    }
}
