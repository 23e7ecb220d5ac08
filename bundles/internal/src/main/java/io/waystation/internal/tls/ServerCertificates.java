package io.waystation.internal.tls;

import io.waystation.spi.text.Text;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/**
 * Verifies a server's certificate as its clients will, before it is used. It runs a TLS handshake
 * in memory with a client that trusts the top of the chain, and adds the checks that OpenSSL and
 * browsers make but Java does not. Thread-safe; a call takes some milliseconds for each host.
 */
public final class ServerCertificates {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final int RSA_BITS_MIN = 2_048;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int STEPS_MAX = 100;

    private ServerCertificates() {}

    /**
     * Returns why clients would refuse a server with this identity now, or empty if they accept it.
     *
     * @param hosts the names and addresses that clients connect to; empty if they are unknown
     */
    public static Optional<Text> rejection(TlsIdentity identity, Collection<String> hosts) {
        List<X509Certificate> chain = identity.chain();
        try {
            identity.certificate().checkValidity();
            for (int i = 0; i < chain.size(); i++) {
                Optional<Text> defect = defect(chain, i);
                if (defect.isPresent()) {
                    return Optional.of(
                            Text.concat(chain.get(i).getSubjectX500Principal(), " ", defect.get()));
                }
            }
            SSLContext context =
                    TlsContexts.create(
                            () -> Optional.of(identity),
                            RotatingTrust.pkix(List.of(chain.getLast())));
            for (String host : hosts.isEmpty() ? List.of("") : hosts) {
                handshake(context, host);
            }
            return Optional.empty();
        } catch (SSLException | GeneralSecurityException e) {
            return Optional.of(
                    Text.plain(String.valueOf(e.getMessage()).replaceFirst("^\\(\\w+\\) ", "")));
        }
    }

    private static Optional<Text> defect(List<X509Certificate> chain, int index)
            throws GeneralSecurityException {
        X509Certificate certificate = chain.get(index);
        if (!servesTls(certificate)) {
            return Optional.of(
                    Text.of("TLS_NO_SERVER_AUTH", "lacks the extended key usage serverAuth"));
        }
        if (certificate.getPublicKey() instanceof RSAPublicKey key
                && key.getModulus().bitLength() < RSA_BITS_MIN) {
            return Optional.of(
                    Text.of(
                            "TLS_RSA_TOO_SHORT",
                            "has an RSA key of fewer than {0} bits",
                            RSA_BITS_MIN));
        }
        // The first version of X.509 has no extensions, and some old roots still use it.
        if (certificate.getVersion() > 1 && certificate.getBasicConstraints() < index - 1) {
            return Optional.of(
                    Text.of(
                            "TLS_BASIC_CONSTRAINTS",
                            "has basic constraints that do not allow the CAs below it"));
        }
        return chain.subList(0, index).stream()
                .filter(below -> !NameConstraints.permit(certificate, below))
                .findFirst()
                .map(below ->
                        Text.of(
                                "TLS_NAME_CONSTRAINTS",
                                "has name constraints that do not permit the names of {0}",
                                below.getSubjectX500Principal()));
    }

    private static boolean servesTls(X509Certificate certificate)
            throws CertificateParsingException {
        List<String> usages = certificate.getExtendedKeyUsage();
        return usages == null || usages.contains(SERVER_AUTH) || usages.contains(ANY_USAGE);
    }

    /** Returns a host that a name matches, which is the name itself unless it is a wildcard. */
    static String sample(String name) {
        return name.replace("*", "any");
    }

    private static void handshake(SSLContext context, String host) throws SSLException {
        SSLEngine server = context.createSSLEngine();
        server.setUseClientMode(false);
        SSLEngine client =
                host.isEmpty()
                        ? context.createSSLEngine()
                        : context.createSSLEngine(sample(host), 0);
        client.setUseClientMode(true);
        if (!host.isEmpty()) {
            SSLParameters parameters = client.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            client.setSSLParameters(parameters);
        }
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer ignored = ByteBuffer.allocate(BUFFER_BYTES);
        client.beginHandshake();
        server.beginHandshake();
        for (int i = 0; client.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING; i++) {
            if (i == STEPS_MAX) {
                throw new SSLException("the TLS handshake does not finish");
            }
            step(client, toClient, toServer, ignored);
            step(server, toServer, toClient, ignored);
        }
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out, ByteBuffer ignored)
            throws SSLException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            default -> {
                engine.unwrap(in.flip(), ignored);
                in.compact();
            }
        }
    }
}
