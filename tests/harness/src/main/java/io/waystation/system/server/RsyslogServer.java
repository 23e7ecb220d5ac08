package io.waystation.system.server;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * An rsyslog that receives RFC 5425 on the loopback interface, with a certificate for 127.0.0.1. It
 * stores at most 200 messages a second, so a kill can lose messages that it has read. Not
 * thread-safe.
 */
public final class RsyslogServer implements AutoCloseable {
    public static final String HOST = "127.0.0.1";

    private static final Path PROGRAM = Path.of("/usr/sbin/rsyslogd");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String CONFIGURATION =
            """
            global(workDirectory="DIR" defaultNetstreamDriverCAFile="DIR/ca.pem"
                   defaultNetstreamDriverCertFile="DIR/server.pem" defaultNetstreamDriverKeyFile="DIR/server.key")
            main_queue(queue.dequeueBatchSize="1" queue.dequeueSlowDown="5000" queue.workerThreads="1")
            module(load="imtcp" streamDriver.name="gtls" streamDriver.mode="1" %s)
            input(type="imtcp" address="127.0.0.1" port="%d" %s)
            template(name="fields" type="string"
                     string="%%protocol-version%% %%syslogfacility%% %%syslogseverity%% %%hostname%% %%app-name%% %%msgid%% %%msg%%\\n")
            if $inputname == "imtcp" then action(type="omfile" file="DIR/received" template="fields")
            else action(type="omfile" file="DIR/rsyslog.log")
            """;

    /** A message, with the header fields as rsyslog has parsed them. */
    public record Message(
            int version,
            int facility,
            int severity,
            String host,
            String application,
            String id,
            String body) {}

    private final Path directory;
    private final CertificateIssuer issuer;
    private final TlsIdentity authority;
    private final int port = FreePorts.allocate(1);
    private ServerProcess process;

    /**
     * Starts the server. Skips the test if it is not installed.
     *
     * @param options parameters of the module {@code imtcp}, which must include the {@code
     *     streamDriver.authMode}
     */
    public RsyslogServer(Path directory, String options) throws IOException {
        this(directory, options, "");
    }

    /** Starts a server whose input has further parameters. */
    public RsyslogServer(Path directory, String options, String inputOptions) throws IOException {
        Prerequisites.require(
                Files.isExecutable(PROGRAM), "Install the packages rsyslog and rsyslog-gnutls");
        this.directory = Files.createDirectories(directory);
        issuer = new CertificateIssuer(directory);
        authority = issuer.authority("Syslog CA", 2);
        Files.writeString(directory.resolve("ca.pem"), authorityPem());
        createServerCertificate();
        Files.writeString(directory.resolve("received"), "");
        Files.writeString(
                directory.resolve("rsyslog.conf"),
                CONFIGURATION
                        .formatted(options, port, inputOptions)
                        .replace("DIR", directory.toString()));
        process = launch();
    }

    /** Uses OpenSSL, because GnuTLS cannot read EC keys as Java encodes them. */
    private void createServerCertificate() throws IOException {
        Files.writeString(directory.resolve("ca.key"), authority.pem());
        String command =
                "openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -days 1 -CA ca.pem"
                        + " -CAkey ca.key -subj /CN=receiver -keyout server.key -out server.pem"
                        + " -addext subjectAltName=IP:"
                        + HOST;
        Process openssl =
                new ProcessBuilder(command.split(" ", -1))
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (openssl.onExit().join().exitValue() != 0) {
            throw new IOException("openssl failed: " + output);
        }
    }

    public int port() {
        return port;
    }

    public String authorityPem() {
        return Pem.of(authority.chain());
    }

    /** Issues a certificate that the server trusts. */
    public TlsIdentity issue(String name, List<String> hosts) {
        return issuer.issue(authority, name, hosts, 1);
    }

    /** Starts the server again after a kill. */
    public void restart() throws IOException {
        // A kill can leave half a line.
        Files.writeString(directory.resolve("received"), completeLines());
        process = launch();
    }

    private ServerProcess launch() {
        List<String> command =
                List.of(PROGRAM.toString(), "-n", "-iNONE", "-f", directory + "/rsyslog.conf");
        ServerProcess started =
                ServerProcess.start(
                        new ServerProcess.Launch(
                                "rsyslog", command, Map.of(), directory, Pattern.compile("$^")));
        long startNs = System.nanoTime();
        while (!isListening()) {
            if (!started.alive() || System.nanoTime() - startNs > TIMEOUT.toNanos()) {
                started.kill();
                throw new IllegalStateException("rsyslog did not start\n" + started.tail());
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        return started;
    }

    private boolean isListening() {
        try (Socket socket = new Socket(InetAddress.ofLiteral(HOST), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the stored messages, in the order of their arrival. */
    public List<Message> messages() {
        return completeLines().lines().map(RsyslogServer::parse).toList();
    }

    private String completeLines() {
        try {
            String text = Files.readString(directory.resolve("received"));
            return text.substring(0, text.lastIndexOf('\n') + 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Message parse(String line) {
        String[] fields = line.split(" ", 7);
        return new Message(
                Integer.parseInt(fields[0]),
                Integer.parseInt(fields[1]),
                Integer.parseInt(fields[2]),
                fields[3],
                fields[4],
                fields[5],
                fields[6]);
    }

    public void kill() {
        process.kill();
    }

    @Override
    public void close() {
        kill();
    }
}
