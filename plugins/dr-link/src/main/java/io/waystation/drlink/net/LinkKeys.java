package io.waystation.drlink.net;

import io.waystation.spi.WaystationException;
import io.waystation.spi.tls.NodeTls;
import io.waystation.spi.tls.TlsContexts;
import io.waystation.spi.tls.TlsFiles;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** The TLS key and the trusted certificates of the disaster-recovery link. Thread-safe. */
public final class LinkKeys {
    private static final String PROTOCOL = "TLSv1.3";

    private final SSLContext context;

    private LinkKeys(SSLContext context) {
        this.context = context;
    }

    /**
     * Loads a PEM, PKCS #12 or JKS file once.
     *
     * @param passwordFile a file whose first line is the password of the store and the key
     * @throws WaystationException ({@code ERROR}) if the store is unreadable or has no key
     */
    public static LinkKeys load(Path keyStore, Path passwordFile) {
        return watch(NodeTls.disabled(), keyStore, passwordFile);
    }

    /**
     * Loads the keys like {@link #load}, and reloads them when the file changes. Only the
     * certificates in the file are trusted, including the node's own certificate. The nodes can
     * therefore either share one key, or use keys that a dedicated certificate authority has
     * signed.
     */
    public static LinkKeys watch(NodeTls tls, Path keyStore, Path passwordFile) {
        Supplier<TlsFiles.Content> files =
                tls.watch("dr.tls.keystore", new TlsFiles(keyStore, null, passwordFile));
        return new LinkKeys(
                TlsContexts.create(
                        () -> Optional.of(files.get().identity()), () -> files.get().trusted()));
    }

    /**
     * Performs the handshake on a connected socket; both ends must present a trusted certificate.
     */
    SSLSocket secure(Socket socket, boolean isClient) throws IOException {
        socket.setTcpNoDelay(true);
        SSLSocket secured =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(
                                        socket,
                                        socket.getInetAddress().getHostAddress(),
                                        socket.getPort(),
                                        true);
        secured.setUseClientMode(isClient);
        secured.setNeedClientAuth(!isClient);
        secured.setEnabledProtocols(new String[] {PROTOCOL});
        secured.startHandshake();
        return secured;
    }
}
