package io.waystation.launcher.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Tests how the files that describe a backup target are read. */
final class TargetOptionsTest {
    @Test
    void readsFilesThatWereWrittenOnWindows(@TempDir Path directory) throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "\uFEFFa secret\r\n\r\n");
        Path ca = Files.writeString(directory.resolve("ca"), "\uFEFFfirst\r\nsecond\r\n\r\n");

        TargetOptions options =
                CommandLine.populateCommand(
                        new TargetOptions(),
                        "--secret-key-file=" + secret,
                        "--passphrase-file=" + secret,
                        "--target-ca=" + ca);

        assertEquals(
                Map.of(
                        "secretKey",
                        "a secret",
                        "passphrase",
                        "a secret",
                        "caCertificate",
                        "first\r\nsecond\r\n\r\n"),
                options.toMap());
    }
}
