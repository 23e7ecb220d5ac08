package io.waystation.internal.tls;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files that hold a private key and its certificates. Their formats are detected from their
 * content. Reading blocks, and on failure throws {@code WaystationException} ({@code ERROR}) with
 * one line that gives the cause and the remedy.
 *
 * @param certificate PEM, DER, PKCS #7, or a PKCS #12 or JKS key store
 * @param key a PEM file; null if the key is in the certificate file
 * @param passwordFile a file whose first line is the password of the key or key store; null for
 *     none
 */
public record TlsFiles(Path certificate, @Nullable Path key, @Nullable Path passwordFile) {
    private static final int FILE_BYTES_MAX = 1 << 20;

    /**
     * The key and certificates that were read from the TLS files.
     *
     * @param trusted the certificates to trust. These are the key's own certificate, plus all
     *     certificates of a PEM file or all entries of a key store
     */
    public record Content(TlsIdentity identity, List<X509Certificate> trusted) {}

    /**
     * Reads the key and certificates from the files, without checking their expiry. Error messages
     * refer to the files by the name {@code setting}.
     */
    public Content read(String setting) {
        try {
            // Error messages name the password file and its setting. Derive that setting's key from
            // the key store's by replacing the last segment with "passwordFile".
            String passwordSource =
                    setting.contains(".")
                            ? passwordFile
                                    + " ("
                                    + setting.replaceFirst("\\w+$", "passwordFile")
                                    + ")"
                            : String.valueOf(passwordFile);
            String password =
                    passwordFile == null
                            ? ""
                            : text(bytes(passwordFile)).lines().findFirst().orElse("");
            byte[] bytes = bytes(certificate);
            if (isKeyStore(bytes)) {
                return fromKeyStore(bytes, password, passwordSource);
            }
            List<X509Certificate> all = certificates(bytes);
            String pem = text(key == null ? bytes : bytes(key));
            return new Content(TlsIdentity.of(PrivateKeys.fromPem(pem, password, all), all), all);
        } catch (WaystationException e) {
            throw TlsErrors.of(Text.concat(setting + " " + certificate, ": ", Text.of(e)));
        }
    }

    /**
     * Returns the error for an identity from these files that clients would refuse, or empty if
     * they accept it.
     *
     * @param hosts as for {@link ServerCertificates#rejection}
     */
    public Optional<Text> rejection(
            String setting, TlsIdentity identity, Collection<String> hosts) {
        return ServerCertificates.rejection(identity, hosts)
                .map(reason ->
                        Text.of(
                                "CERTIFICATE_REFUSED_BY_CLIENTS",
                                "{0} {1}: clients that verify this certificate refuse it"
                                        + " ({2}): replace it",
                                setting,
                                certificate,
                                reason));
    }

    /** Reads a PEM, DER or PKCS #7 file with at least one certificate. */
    public static List<X509Certificate> readCertificates(String setting, Path file) {
        try {
            return certificates(bytes(file));
        } catch (WaystationException e) {
            throw TlsErrors.of(Text.concat(setting + " " + file, ": ", Text.of(e)));
        }
    }

    /** Returns the paths of all configured files. */
    public List<Path> paths() {
        return Stream.of(certificate, key, passwordFile).filter(Objects::nonNull).toList();
    }

    /** Decodes the revocation lists in the content of a PEM or DER file; there is at least one. */
    public static List<X509CRL> revocationLists(byte[] bytes) {
        String text = text(bytes);
        List<byte[]> encoded =
                text.contains("-----BEGIN")
                        ? Pem.blocks(text).stream()
                                .filter(block -> block.label().endsWith("CRL"))
                                .map(Pem.Block::bytes)
                                .toList()
                        : List.of(bytes);
        List<X509CRL> found = new ArrayList<>();
        try {
            for (byte[] der : encoded) {
                CertificateFactory.getInstance("X.509")
                        .generateCRLs(new ByteArrayInputStream(der))
                        .forEach(list -> found.add((X509CRL) list));
            }
        } catch (GeneralSecurityException e) {
            throw TlsErrors.of(
                    Text.of(
                            "CRL_INVALID",
                            "not a valid revocation list: use the CA's CRL as PEM or DER"));
        }
        Check.input(
                !found.isEmpty(),
                Text.of(
                        "CRL_NOT_IN_FILE",
                        "no revocation list found: use the CA's CRL as PEM or DER"));
        return found;
    }

    /**
     * Decodes the certificates in the content of a PEM, DER or PKCS #7 file; there is at least one.
     */
    public static List<X509Certificate> certificates(byte[] bytes) {
        Check.input(
                !isKeyStore(bytes),
                Text.of(
                        "TLS_IS_KEY_STORE",
                        "this is a key store: export its certificates with 'keytool -list -rfc'"));
        String text = text(bytes);
        List<X509Certificate> found =
                text.contains("-----BEGIN") ? Pem.certificates(text) : Pem.decode(bytes);
        Check.input(!found.isEmpty(), TlsErrors.NO_CERTIFICATE);
        return found;
    }

    /**
     * Returns whether the bytes are a key store. A JKS store starts with a magic number. A PKCS #12
     * store starts with an ASN.1 sequence whose first element is the version number 3.
     */
    private static boolean isKeyStore(byte[] bytes) {
        return HexFormat.of()
                .formatHex(bytes, 0, Math.min(bytes.length, 8))
                .matches("(feedfeed|cececece|30(80|81.{2}|82.{4}|83.{6}|[0-7].)020103).*");
    }

    private Content fromKeyStore(byte[] bytes, String password, String passwordSource) {
        try {
            KeyStore store = KeyStore.getInstance(bytes[0] == (byte) 0xce ? "JCEKS" : "PKCS12");
            store.load(new ByteArrayInputStream(bytes), password.toCharArray());
            return entries(store, password);
        } catch (IOException | GeneralSecurityException e) {
            if (!password.equals(password.strip())) {
                return fromKeyStore(bytes, password.strip(), passwordSource);
            }
            if (e instanceof UnrecoverableKeyException
                    || e.getCause() instanceof UnrecoverableKeyException) {
                throw passwordFile == null
                        ? TlsErrors.of(
                                Text.of(
                                        "TLS_STORE_NEEDS_PASSWORD",
                                        "the key store has a password: name its password file"))
                        : TlsErrors.of(
                                Text.of(
                                        "TLS_STORE_WRONG_PASSWORD",
                                        "cannot be opened with the password in {0}: correct its"
                                                + " first line",
                                        passwordSource));
            }
            throw TlsErrors.of(
                    Text.of(
                            "TLS_STORE_DAMAGED",
                            "the key store is damaged ({0}): export it again",
                            e));
        }
    }

    private static Content entries(KeyStore store, String password)
            throws GeneralSecurityException {
        List<X509Certificate> trusted = new ArrayList<>();
        TlsIdentity first = null;
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate entry) {
                trusted.add(entry);
                if (first == null
                        && store.getKey(alias, password.toCharArray()) instanceof PrivateKey key) {
                    first =
                            new TlsIdentity(
                                    key,
                                    Stream.of(store.getCertificateChain(alias))
                                            .map(X509Certificate.class::cast)
                                            .toList());
                }
            }
        }
        if (first == null) {
            throw TlsErrors.of(
                    Text.of(
                            "TLS_STORE_WITHOUT_KEY",
                            "holds no key with a certificate: export it with its private key"));
        }
        return new Content(first, List.copyOf(trusted));
    }

    private static byte[] bytes(Path file) {
        Check.input(
                Files.isRegularFile(file),
                Text.of(
                        "TLS_FILE_MISSING",
                        "{0} is missing or is not a file: correct the path",
                        file));
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            Check.input(
                    bytes.length <= FILE_BYTES_MAX,
                    Text.of(
                            "TLS_FILE_TOO_LARGE",
                            "{0} is larger than 1 MiB: correct the path",
                            file));
            return bytes;
        } catch (IOException e) {
            throw TlsErrors.of(
                    Text.of(
                            "TLS_FILE_UNREADABLE",
                            "cannot read {0} ({1}): check its owner and permissions",
                            file,
                            e.getClass().getSimpleName()));
        }
    }

    /**
     * Decodes text as UTF-8, or as UTF-16 if it starts with a UTF-16 byte-order mark, as files
     * written by PowerShell do. Removes the byte-order mark that Windows tools add.
     */
    private static String text(byte[] bytes) {
        boolean isUtf16 = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
        return new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                .replace("\uFEFF", "");
    }
}
