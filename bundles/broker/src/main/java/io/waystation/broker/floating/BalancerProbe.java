package io.waystation.broker.floating;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.waystation.spi.GroupName;
import io.waystation.wire.health.HealthCheck;
import io.waystation.wire.net.Addresses;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Tests whether a load balancer leads to a group's master, by sending the master's own HTTP check
 * both ways. Used by one thread at a time; blocks.
 */
public final class BalancerProbe {
    /** Exceeds the second for which the generated configuration holds a connection. */
    private static final int TIMEOUT_MS = 2_000;

    private static final int RESPONSE_BYTES_MAX = 1_024;

    /** Bounds the cost of TLS handshakes. */
    private static final long CERTIFICATE_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private static final Pattern RESPONSE =
            Pattern.compile(
                    "HTTP/1\\.1 (\\d{3}) .*?" + HealthCheck.SERVER_ID + ": (\\S+)", Pattern.DOTALL);

    private final byte[] request;
    private final Supplier<Optional<SSLContext>> tls;
    private String certified = "";
    private long certifiedNs;

    /** What a probe says about the balancer. */
    enum Verdict {
        WORKS,
        FAILS,
        /** The master itself does not serve, so the balancer cannot be judged. */
        UNKNOWN
    }

    /** A verdict, with the cause of a failure. */
    record Result(Verdict verdict, String cause) {}

    private record Response(String status, String serverId) {
        boolean isUp() {
            return status.equals("200");
        }
    }

    /**
     * Creates the probe of one group.
     *
     * @param tls supplies a context that verifies the nodes' certificates, while TLS is enabled
     */
    public BalancerProbe(GroupName group, Supplier<Optional<SSLContext>> tls) {
        this.tls = tls;
        request =
                "GET %s HTTP/1.0\r\n%s: 1\r\n\r\n"
                        .formatted(HealthCheck.masterPath(group.value()), HealthCheck.FROM_NODE)
                        .getBytes(ISO_8859_1);
    }

    /** Probes a balancer and then the master, both given as {@code host:port}. */
    Result run(String balancer, String master) {
        Response balanced;
        try {
            balanced = check(balancer);
            if (balanced.isUp()) {
                verifyCertificate(balancer);
            }
        } catch (IOException e) {
            return servingId(master).isEmpty()
                    ? new Result(Verdict.UNKNOWN, "")
                    : new Result(Verdict.FAILS, describe(e));
        }
        String masterId = servingId(master);
        if (masterId.isEmpty()) {
            return new Result(Verdict.UNKNOWN, "");
        }
        if (balanced.serverId.equals(masterId)) {
            return new Result(balanced.isUp() ? Verdict.WORKS : Verdict.UNKNOWN, "");
        }
        return new Result(
                Verdict.FAILS,
                switch (balanced.status) {
                    case "200" -> "it leads to the master of another cluster";
                    case "503" ->
                            "it leads to a replica that is not the master; correct its health"
                                    + " check";
                    default -> "it leads to a port that does not belong to this group";
                });
    }

    private String servingId(String master) {
        try {
            Response direct = check(master);
            return direct.isUp() ? direct.serverId : "";
        } catch (IOException down) {
            return "";
        }
    }

    private Response check(String address) throws IOException {
        try (Socket socket = connect(address)) {
            socket.getOutputStream().write(request);
            String text = read(socket.getInputStream());
            Matcher response = RESPONSE.matcher(text);
            if (response.lookingAt()) {
                return new Response(response.group(1), response.group(2));
            }
            throw new IOException(
                    text.isEmpty()
                            ? "it closes connections without a response; check its servers, and"
                                    + " TRUSTED_PROXIES if it sends the PROXY protocol"
                            : "it does not lead to a broker; it must pass TCP through unchanged");
        }
    }

    /** Reads until the connection ends, which a balancer may do with a reset. */
    private static String read(InputStream in) throws IOException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        byte[] bytes = new byte[RESPONSE_BYTES_MAX];
        int length = 0;
        while (length < bytes.length && System.nanoTime() - deadlineNs < 0) {
            int count = readOrReset(in, bytes, length);
            if (count < 0) {
                break;
            }
            length += count;
        }
        return new String(bytes, 0, length, ISO_8859_1);
    }

    private static int readOrReset(InputStream in, byte[] bytes, int offset) throws IOException {
        try {
            return in.read(bytes, offset, bytes.length - offset);
        } catch (SocketException reset) {
            return -1;
        }
    }

    /** A client that verifies host names would refuse an address that the certificate lacks. */
    private void verifyCertificate(String address) throws IOException {
        if (address.equals(certified)
                && System.nanoTime() - certifiedNs < CERTIFICATE_INTERVAL_NS) {
            return;
        }
        certified = "";
        Optional<SSLContext> context = tls.get();
        if (context.isEmpty()) {
            return;
        }
        String host = Addresses.parse(address).getHostString();
        try (Socket plain = connect(address);
                SSLSocket socket =
                        (SSLSocket)
                                context.get()
                                        .getSocketFactory()
                                        .createSocket(plain, host, plain.getPort(), true)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.startHandshake();
        }
        certified = address;
        certifiedNs = System.nanoTime();
    }

    private static Socket connect(String address) throws IOException {
        InetSocketAddress parsed = Addresses.parse(address);
        Socket socket = new Socket(Proxy.NO_PROXY);
        try {
            socket.connect(
                    new InetSocketAddress(parsed.getHostString(), parsed.getPort()), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static String describe(IOException failure) {
        if (failure.getCause() instanceof CertificateException rejected) {
            return "clients would reject the master's TLS certificate; add the host to tls.hosts,"
                    + " or to your own certificate: "
                    + rejected.getMessage();
        }
        return failure instanceof UnknownHostException
                ? "its host name does not resolve"
                : String.valueOf(failure.getMessage());
    }
}
