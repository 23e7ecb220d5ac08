package io.waystation.console;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.server.Locations;
import io.waystation.system.server.NginxProcess;
import io.waystation.system.server.Prerequisites;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Base64;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * An nginx process on loopback with two servers in front of one console: the example of {@code
 * docs/tasks/reverse-proxy.md}, and one with nothing but {@code proxy_pass}.
 */
final class Nginx implements AutoCloseable {

    private static final Path OPENSSL = Path.of("/usr/bin/openssl");
    private static final String BARE_SERVER =
            "server { listen 127.0.0.1:%d; location / { proxy_pass http://%s; } }";

    private final int port = FreePorts.allocate(2);
    private final Path directory;
    private final NginxProcess process;

    static void assumeInstalled() {
        NginxProcess.assumeInstalled();
        Prerequisites.require(
                Files.isExecutable(OPENSSL), "openssl is needed (apt-get install openssl)");
    }

    /**
     * Starts nginx, and waits until it listens.
     *
     * @param console the console's host and port
     */
    Nginx(Path directory, String console) throws IOException, InterruptedException {
        this.directory = directory;
        String request =
                " req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=proxy -addext"
                        + " subjectAltName=IP:127.0.0.1 -keyout console.key -out console.pem";
        if (run((OPENSSL + request).split(" ")).waitFor() != 0) {
            throw new IOException(output());
        }
        process =
                new NginxProcess(
                        directory, example(console) + BARE_SERVER.formatted(port + 1, console));
    }

    /** Returns the manual's example with only its ports and its directory replaced. */
    private String example(String console) throws IOException {
        String page = Files.readString(Locations.root().resolve("docs/tasks/reverse-proxy.md"));
        String example = page.split("```nginx\n", -1)[1].split("```", -1)[0];
        example = replace(example, "listen 443 ", "listen 127.0.0.1:" + port + " ");
        example = replace(example, "127.0.0.1:8180", console);
        return replace(example, "/etc/nginx/", directory + "/");
    }

    private static String replace(String example, String text, String replacement) {
        if (!example.contains(text)) {
            throw new AssertionError("The manual's example no longer contains " + text);
        }
        return example.replace(text, replacement);
    }

    private Process run(String... command) throws IOException {
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output.log").toFile())
                .start();
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output.log"));
    }

    /** Returns the console's URL in the manual's example. */
    String url() {
        return "https://127.0.0.1:" + port + "/waystation";
    }

    /** Returns the console's URL behind the server that adds no header. */
    String bareUrl() {
        return "http://127.0.0.1:" + (port + 1);
    }

    String accessLog() throws IOException {
        return Files.readString(directory.resolve("access.log"));
    }

    Path certificateFile() {
        return directory.resolve("console.pem");
    }

    /** Returns the argument that makes Chromium accept this server's certificate. */
    String browserTrust() throws IOException, GeneralSecurityException {
        byte[] key = certificate().getPublicKey().getEncoded();
        return "--ignore-certificate-errors-spki-list="
                + Base64.getEncoder()
                        .encodeToString(MessageDigest.getInstance("SHA-256").digest(key));
    }

    /** Returns a context that trusts this server's certificate. */
    SSLContext clientTrust() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("proxy", certificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private Certificate certificate() throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(certificateFile())) {
            return CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
