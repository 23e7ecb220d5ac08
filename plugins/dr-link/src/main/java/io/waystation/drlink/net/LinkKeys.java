package io.waystation.drlink.net;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Collections;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** The key and the trusted certificates of the link. Thread-safe. */
public final class LinkKeys {
    private static final String PROTOCOL = "TLSv1.3";

    private final SSLContext context;

    private LinkKeys(SSLContext context) {
        this.context = context;
    }

    /**
     * Loads a PKCS #12 or JKS key store. Only the certificates in it are trusted, including that of
     * its own key, so the nodes may share one key or have keys from one dedicated authority.
     *
     * @param passwordFile its first line is the password of the store and the key
     * @throws WaystationException ({@code ERROR}) if the store is unreadable or has no key
     */
    public static LinkKeys load(Path keyStore, Path passwordFile) {
        try {
            char[] password =
                    Files.readString(passwordFile)
                            .replaceFirst("^\\x{FEFF}", "")
                            .lines()
                            .findFirst()
                            .orElse("")
                            .toCharArray();
            KeyStore store = KeyStore.getInstance(keyStore.toFile(), password);
            boolean hasKey = false;
            for (String alias : Collections.list(store.aliases())) {
                hasKey |= store.isKeyEntry(alias);
            }
            Check.input(hasKey, "dr.tls.keystore %s contains no private key", keyStore);
            KeyManagerFactory keys =
                    KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, password);
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance(PROTOCOL);
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return new LinkKeys(context);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new WaystationException(
                    Category.ERROR,
                    "Cannot read dr.tls.keystore %s with the password in %s: %s"
                            .formatted(keyStore, passwordFile, e),
                    e);
        }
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
