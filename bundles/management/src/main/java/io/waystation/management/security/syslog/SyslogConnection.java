package io.waystation.management.security.syslog;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.outbound.ClientTls;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * One TLS connection to a syslog receiver. Every operation blocks for the timeout at most, and
 * throws {@link ManagementException} (FAILED). Not thread-safe.
 */
final class SyslogConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SyslogConnection.class);

    private final SyslogSettings settings;
    private final Duration timeout;
    private final Socket plain = new Socket();
    private @Nullable SSLSocket tls;
    private volatile boolean hasTimedOut;

    private interface Operation {
        void run() throws IOException;
    }

    SyslogConnection(SyslogSettings settings, Duration timeout) {
        this.settings = settings;
        this.timeout = timeout;
    }

    /** Opens the TCP connection, and returns the receiver's IP address. */
    String connect() {
        try {
            run(() -> plain.connect(new InetSocketAddress(settings.host(), settings.port())));
            return plain.getInetAddress().getHostAddress();
        } catch (UnknownHostException e) {
            throw Reason.FAILED
                    .because(
                            "SYSLOG_HOST_UNKNOWN",
                            "The syslog host {0} is unknown",
                            settings.host())
                    .at("host");
        } catch (IOException e) {
            throw Reason.FAILED
                    .because(
                            "SYSLOG_CONNECT_FAILED",
                            "Cannot connect to the syslog receiver {0}: {1}",
                            settings.address(),
                            Text.of(e))
                    .at("host");
        }
    }

    /** Performs the handshake, and returns the protocol and the subject of the certificate. */
    String handshake(SSLSocketFactory sockets) {
        String name = settings.serverName().isEmpty() ? settings.host() : settings.serverName();
        try {
            SSLSocket socket = (SSLSocket) sockets.createSocket(plain, name, settings.port(), true);
            tls = socket;
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            run(socket::startHandshake);
            return socket.getSession().getProtocol()
                    + ", "
                    + socket.getSession().getPeerPrincipal();
        } catch (IOException e) {
            Optional<Text> refusal = ClientTls.refusal(e);
            throw new ManagementException(
                    Reason.FAILED,
                    refusal.isPresent()
                            ? Text.of(
                                            "SYSLOG_CERTIFICATE_REFUSED",
                                            "The syslog receiver's certificate is refused; check"
                                                    + " the CA certificates and the name: {0}",
                                            refusal.get())
                                    .at("host")
                            : Text.of(
                                            "SYSLOG_TLS_FAILED",
                                            "The TLS handshake with the syslog receiver failed:"
                                                    + " {0}",
                                            Text.of(e))
                                    .at("host"));
        }
    }

    void write(List<byte[]> messages) {
        transfer(() -> {
            OutputStream out = new BufferedOutputStream(socket().getOutputStream());
            for (byte[] message : messages) {
                settings.framing().write(out, message);
            }
            out.flush();
        });
    }

    /** Waits for the given time, and fails if the receiver has closed the connection by then. */
    void requireOpenFor(Duration time) {
        transfer(() -> {
            plain.setSoTimeout((int) time.toMillis());
            try {
                readEnd();
                throw new IOException("closed by the receiver");
            } catch (SocketTimeoutException stillOpen) {
                plain.setSoTimeout(0);
            }
        });
    }

    /**
     * Sends {@code close_notify}, and waits until the receiver closes the connection in turn (RFC
     * 5425, section 4.4). A running receiver has then read everything before it.
     */
    void finish() {
        transfer(() -> {
            socket().shutdownOutput();
            readEnd();
        });
    }

    private void readEnd() throws IOException {
        if (socket().getInputStream().read() >= 0) {
            throw Reason.FAILED
                    .because(
                            "SYSLOG_NOT_A_RECEIVER",
                            "The server sends data, so it is not a syslog receiver; check the port")
                    .at("host");
        }
    }

    private SSLSocket socket() {
        return Objects.requireNonNull(tls, "no handshake");
    }

    private void transfer(Operation operation) {
        try {
            run(operation);
        } catch (IOException e) {
            throw new ManagementException(
                    Reason.FAILED,
                    hasTimedOut
                            ? Text.of(
                                            "SYSLOG_STALLED",
                                            "The syslog receiver has stopped reading: {0}",
                                            Text.of(e))
                                    .at("host")
                            : Text.of(
                                            "SYSLOG_CONNECTION_LOST",
                                            "The syslog connection was lost. The receiver has"
                                                    + " stopped, or requires another client"
                                                    + " certificate: {0}",
                                            Text.of(e))
                                    .at("host"));
        }
    }

    /** Sockets have no timeout for writes, so a timer closes the socket under any operation. */
    private void run(Operation operation) throws IOException {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        CompletableFuture<Boolean> _ =
                done.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(_ -> {
                            hasTimedOut = true;
                            close();
                            return false;
                        });
        try {
            operation.run();
        } catch (IOException e) {
            if (!hasTimedOut) {
                throw e;
            }
        } finally {
            done.complete(true);
        }
        if (hasTimedOut) {
            throw new IOException("no response within " + timeout.toSeconds() + " s");
        }
    }

    /** Closes the TCP connection, which never blocks. Thread-safe. */
    @Override
    public void close() {
        try {
            plain.close();
        } catch (IOException e) {
            LOG.debug("Failed to close the syslog connection", e);
        }
    }
}
