package io.waystation.webapp.tls;

import io.waystation.spi.file.DurableFiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The certificate that a node makes for itself, once: a folder that only the node's user can enter,
 * with the key store, its password, and the certificate alone for clients that are to trust it.
 *
 * <p>The JDK's {@code keytool} makes it, a part of every Java runtime (docs/decisions/0008).
 */
public final class SelfSignedCertificate {

    static final String CERTIFICATE = "certificate.pem";

    private static final String KEYSTORE = "keystore.p12";
    private static final String PASSWORD = "password";
    private static final int PASSWORD_BYTES = 24;
    private static final int VALID_DAYS = 3_650;
    private static final long KEYTOOL_S_MAX = 60;

    private SelfSignedCertificate() {}

    /**
     * The one in the folder; makes folder and certificate if they are not there.
     *
     * @param name of the node
     * @param hosts names and addresses by which browsers reach it
     * @throws IllegalStateException with a message for the operator
     */
    public static ServerKey in(Path folder, String name, Collection<String> hosts) {
        try {
            if (!Files.exists(folder)) {
                make(folder, name, hosts);
            }
            return ServerKey.read(folder.resolve(KEYSTORE), folder.resolve(PASSWORD));
        } catch (IOException | CertificateEncodingException e) {
            throw new IllegalStateException("The console's certificate cannot be made: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Stopped while the console's certificate was made");
        }
    }

    /** All of it is on the disk before the folder has its name. */
    private static void make(Path folder, String name, Collection<String> hosts)
            throws IOException, InterruptedException, CertificateEncodingException {
        Path draft = folder.resolveSibling(folder.getFileName() + ".new");
        removeLeftover(draft);
        Files.createDirectory(
                draft,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Path password = draft.resolve(PASSWORD);
        Path keystore = draft.resolve(KEYSTORE);
        write(password, random() + "\n");
        run(keytool(keystore, password, name, hosts));
        force(keystore);
        write(draft.resolve(CERTIFICATE), pem(ServerKey.read(keystore, password)));
        DurableFiles.fsync(draft);
        DurableFiles.move(draft, folder);
    }

    private static void removeLeftover(Path draft) throws IOException {
        for (String file : List.of(PASSWORD, KEYSTORE, CERTIFICATE)) {
            Files.deleteIfExists(draft.resolve(file));
        }
        Files.deleteIfExists(draft);
    }

    private static void write(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
        force(file);
    }

    private static void force(Path file) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        DurableFiles.fsync(file);
    }

    private static String random() {
        byte[] bytes = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static List<String> keytool(
            Path keystore, Path password, String name, Collection<String> hosts) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-J-Duser.language=en", "-genkeypair", "-alias", "console"));
        command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1"));
        command.addAll(List.of("-validity", Integer.toString(VALID_DAYS)));
        command.addAll(List.of("-dname", "CN=" + name, "-ext", "SAN=" + alternatives(hosts)));
        command.addAll(List.of("-ext", "KU=digitalSignature", "-ext", "EKU=serverAuth"));
        command.addAll(List.of("-storetype", "PKCS12", "-keystore", keystore.toString()));
        command.addAll(List.of("-storepass:file", password.toString()));
        return command;
    }

    private static String alternatives(Collection<String> hosts) {
        return hosts.stream()
                .map(host -> (isAddress(host) ? "ip:" : "dns:") + host)
                .collect(Collectors.joining(","));
    }

    private static boolean isAddress(String host) {
        return host.contains(":") || host.matches("[0-9.]+");
    }

    private static void run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        // They are meant for the node: an agent of its would not find its port free.
        builder.environment()
                .keySet()
                .removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        Process keytool = builder.start();
        try {
            keytool.getOutputStream().close();
            // A line or two: they fit into the pipe.
            if (!keytool.waitFor(KEYTOOL_S_MAX, TimeUnit.SECONDS)) {
                throw new IOException("keytool takes longer than " + KEYTOOL_S_MAX + " s");
            }
            if (keytool.exitValue() != 0) {
                throw new IOException(
                        new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                                .strip());
            }
        } finally {
            keytool.destroyForcibly();
        }
    }

    private static String pem(ServerKey key) throws CertificateEncodingException {
        Base64.Encoder lines = Base64.getMimeEncoder(64, new byte[] {'\n'});
        return "-----BEGIN CERTIFICATE-----\n"
                + lines.encodeToString(key.certificate().getEncoded())
                + "\n-----END CERTIFICATE-----\n";
    }
}
