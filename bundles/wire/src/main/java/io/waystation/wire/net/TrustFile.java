package io.waystation.wire.net;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Reads the certificates that a client trusts. */
final class TrustFile {
    private static final int BYTES_MAX = 1 << 20;
    private static final Pattern PEM =
            Pattern.compile("-----BEGIN (?:CERTIFICATE|PKCS7)-----([^-]*)");

    private TrustFile() {}

    static SSLContext context(Path file, @Nullable String password) {
        try {
            if (!Files.isRegularFile(file) || Files.size(file) > BYTES_MAX) {
                throw new IOException("missing, or not a file of at most 1 MiB");
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(parse(Files.readAllBytes(file), password));
            if (((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers().length == 0) {
                throw new IOException("no certificate found");
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Cannot read trusted certificates from "
                            + file
                            + " ("
                            + e.getMessage()
                            + "): use the output of 'waystation tls ca', or a trust store with its"
                            + " password",
                    e);
        }
    }

    private static KeyStore parse(byte[] bytes, @Nullable String password)
            throws IOException, GeneralSecurityException {
        // Since Java 8, the JKS key store type also reads PKCS #12 files.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        // Remove zero bytes, so that a PEM file that was saved as UTF-16 is read as ASCII.
        Matcher pem = PEM.matcher(new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", ""));
        while (pem.find()) {
            add(store, Base64.getMimeDecoder().decode(pem.group(1)));
        }
        if (store.size() > 0) {
            return store;
        }
        try {
            add(store, bytes);
            return store;
        } catch (CertificateException notDer) {
            KeyStore loaded = KeyStore.getInstance("JKS");
            loaded.load(
                    new ByteArrayInputStream(bytes),
                    password == null ? null : password.toCharArray());
            return loaded;
        }
    }

    private static void add(KeyStore store, byte[] der) throws GeneralSecurityException {
        for (Certificate each :
                CertificateFactory.getInstance("X.509")
                        .generateCertificates(new ByteArrayInputStream(der))) {
            store.setCertificateEntry("trusted-" + store.size(), each);
        }
    }
}
