package io.waystation.wire.keys;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Reads the certificates that a client trusts. */
public final class TrustFile {
    private static final int BYTES_MAX = 1 << 20;
    private static final Pattern PEM =
            Pattern.compile("-----BEGIN (?:CERTIFICATE|PKCS7)-----([^-]*)");

    private TrustFile() {}

    public static TrustManager[] managers(Path file, @Nullable String password) {
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(parse(read(file), password));
            if (((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers().length == 0) {
                throw new IOException("no certificate found");
            }
            return trust.getTrustManagers();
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

    static byte[] read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) > BYTES_MAX) {
            throw new IOException("missing, or not a file of at most 1 MiB");
        }
        return Files.readAllBytes(file);
    }

    static String text(byte[] bytes) {
        // Remove zero bytes, so that a PEM file that was saved as UTF-16 is read as ASCII.
        return new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", "");
    }

    static List<X509Certificate> pemCertificates(String text) throws CertificateException {
        List<X509Certificate> all = new ArrayList<>();
        Matcher pem = PEM.matcher(text);
        while (pem.find()) {
            all.addAll(decode(Base64.getMimeDecoder().decode(pem.group(1))));
        }
        return all;
    }

    private static List<X509Certificate> decode(byte[] der) throws CertificateException {
        return CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(der))
                .stream()
                .map(X509Certificate.class::cast)
                .collect(Collectors.toList());
    }

    private static KeyStore parse(byte[] bytes, @Nullable String password)
            throws IOException, GeneralSecurityException {
        // Since Java 8, the JKS key store type also reads PKCS #12 files.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        add(store, pemCertificates(text(bytes)));
        if (store.size() > 0) {
            return store;
        }
        try {
            add(store, decode(bytes));
            return store;
        } catch (CertificateException notDer) {
            KeyStore loaded = KeyStore.getInstance("JKS");
            loaded.load(
                    new ByteArrayInputStream(bytes),
                    password == null ? null : password.toCharArray());
            return loaded;
        }
    }

    private static void add(KeyStore store, List<X509Certificate> certificates)
            throws GeneralSecurityException {
        for (X509Certificate each : certificates) {
            store.setCertificateEntry("trusted-" + store.size(), each);
        }
    }
}
