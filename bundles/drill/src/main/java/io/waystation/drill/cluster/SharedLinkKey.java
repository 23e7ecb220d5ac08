package io.waystation.drill.cluster;

import io.waystation.spi.file.DurableFiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A TLS key with a self-signed certificate, which all nodes of two local sites use for their
 * disaster recovery link.
 */
public record SharedLinkKey(Path keyStore, Path passwordFile) {
    private static final int PASSWORD_BYTES = 24;

    static SharedLinkKey in(Path directory) {
        return new SharedLinkKey(
                directory.resolve("dr-link.p12"), directory.resolve("dr-link.password"));
    }

    /**
     * Creates the key with the JDK's {@code keytool}, replacing an earlier one.
     *
     * @throws ClusterException if that fails
     */
    public static SharedLinkKey create(Path directory) {
        SharedLinkKey key = in(directory);
        byte[] password = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(password);
        try {
            Files.deleteIfExists(key.keyStore);
            DurableFiles.replace(
                    key.passwordFile,
                    HexFormat.of().formatHex(password) + "\n",
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
            Process keytool = new ProcessBuilder(key.command()).redirectErrorStream(true).start();
            keytool.getOutputStream().close();
            String output =
                    new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (keytool.onExit().join().exitValue() != 0) {
                throw new IOException(output.strip());
            }
            return key;
        } catch (IOException e) {
            throw new ClusterException("Cannot create " + key.keyStore + ": " + e.getMessage(), e);
        }
    }

    private List<String> command() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair", "-alias", "dr-link", "-dname", "CN=dr-link"));
        command.addAll(List.of("-keyalg", "EC", "-validity", "3650"));
        command.addAll(List.of("-keystore", keyStore.toString()));
        command.addAll(List.of("-storepass:file", passwordFile.toString()));
        return command;
    }
}
