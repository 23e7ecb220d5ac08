package io.waystation.internal.tls;

import io.waystation.spi.Check;
import io.waystation.spi.text.Text;

import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decodes the private-key formats that OpenSSL writes. */
final class PrivateKeys {
    private PrivateKeys() {}

    /**
     * Decodes the single private key in a PEM text. The key's algorithm is taken from the
     * certificates.
     */
    static PrivateKey fromPem(String pem, String password, List<X509Certificate> certificates) {
        Check.input(!certificates.isEmpty(), TlsErrors.NO_CERTIFICATE);
        List<Pem.Block> keys =
                Pem.blocks(pem).stream()
                        .filter(block -> block.label().endsWith("PRIVATE KEY"))
                        .distinct()
                        .toList();
        Check.input(
                !keys.isEmpty(),
                Text.of(
                                "NO_PRIVATE_KEY",
                                "no private key found: name the PEM key file too, or append it to"
                                        + " the certificate")
                        .at("pem"));
        Check.input(
                keys.size() == 1,
                Text.of(
                                "SEVERAL_PRIVATE_KEYS",
                                "{0} private keys found: keep only one",
                                keys.size())
                        .at("pem"));
        Pem.Block block = keys.getFirst();
        byte[] der =
                EncryptedKeys.isEncrypted(block)
                        ? EncryptedKeys.decrypt(block, password)
                        : block.bytes();
        boolean isBare = block.label().startsWith("RSA ") || block.label().startsWith("EC ");
        // Try end-entity certificates first, because an issuer's key may use a different elliptic
        // curve.
        return certificates.stream()
                .sorted(Comparator.comparingInt(X509Certificate::getBasicConstraints))
                .map(X509Certificate::getPublicKey)
                .flatMap(key -> decode(der, isBare, key).stream())
                .findFirst()
                .orElseThrow(() ->
                        TlsErrors.of(
                                Text.of(
                                                "PRIVATE_KEY_DAMAGED",
                                                "the private key is damaged or does not"
                                                        + " match the certificate: use the key"
                                                        + " that the certificate was requested"
                                                        + " with")
                                        .at("pem")));
    }

    private static Optional<PrivateKey> decode(byte[] der, boolean isBare, PublicKey publicKey) {
        try {
            byte[] pkcs8 = isBare ? toPkcs8(der, publicKey) : der;
            return Optional.of(
                    KeyFactory.getInstance(publicKey.getAlgorithm())
                            .generatePrivate(new PKCS8EncodedKeySpec(pkcs8)));
        } catch (IOException | GeneralSecurityException otherAlgorithm) {
            return Optional.empty();
        }
    }

    /**
     * Wraps a PKCS #1 or SEC 1 key as PKCS #8, the only format that the JDK reads, using the public
     * key's algorithm identifier.
     */
    private static byte[] toPkcs8(byte[] bare, PublicKey publicKey) throws IOException {
        AlgorithmIdentifier algorithm =
                SubjectPublicKeyInfo.getInstance(publicKey.getEncoded()).getAlgorithm();
        return new PrivateKeyInfo(algorithm, bare).getEncoded();
    }
}
