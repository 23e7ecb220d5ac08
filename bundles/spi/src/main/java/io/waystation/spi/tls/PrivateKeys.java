package io.waystation.spi.tls;

import io.waystation.spi.Check;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Decodes the private-key formats that OpenSSL writes. */
final class PrivateKeys {
    private static final byte SEQUENCE = 0x30;
    private static final byte OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};
    private static final int LONG_LENGTH = 0x80;

    private PrivateKeys() {}

    /**
     * Decodes the single private key in a PEM text. The key's algorithm is taken from the
     * certificates.
     */
    static PrivateKey fromPem(String pem, String password, List<X509Certificate> certificates) {
        Check.input(
                !certificates.isEmpty(), "no certificate found: use the file that the CA issued");
        List<Pem.Block> keys =
                Pem.blocks(pem).stream()
                        .filter(block -> block.label().endsWith("PRIVATE KEY"))
                        .distinct()
                        .toList();
        Check.input(
                !keys.isEmpty(),
                "no private key found: name the PEM key file too, or append it to the certificate");
        Check.input(keys.size() == 1, "%s private keys found: keep only one", keys.size());
        Pem.Block block = keys.getFirst();
        Check.input(
                !block.body().contains("Proc-Type"),
                "the key uses OpenSSL's legacy encryption: convert it with 'openssl pkcs8 -topk8'");
        byte[] der =
                block.label().startsWith("ENCRYPTED")
                        ? decrypt(block.bytes(), password)
                        : block.bytes();
        boolean isBare = block.label().startsWith("RSA ") || block.label().startsWith("EC ");
        // Try end-entity certificates first, because an issuer's key may use a different elliptic
        // curve.
        return certificates.stream()
                .sorted(Comparator.comparingInt(X509Certificate::getBasicConstraints))
                .map(X509Certificate::getPublicKey)
                .flatMap(
                        key ->
                                decode(isBare ? toPkcs8(der, key) : der, key.getAlgorithm())
                                        .stream())
                .findFirst()
                .orElseThrow(
                        () ->
                                TlsErrors.of(
                                        "the private key is damaged or does not match the"
                                            + " certificate: use the key that the certificate was"
                                            + " requested with"));
    }

    private static Optional<PrivateKey> decode(byte[] pkcs8, String algorithm) {
        try {
            return Optional.of(
                    KeyFactory.getInstance(algorithm)
                            .generatePrivate(new PKCS8EncodedKeySpec(pkcs8)));
        } catch (GeneralSecurityException otherAlgorithm) {
            return Optional.empty();
        }
    }

    private static byte[] decrypt(byte[] der, String password) {
        Check.input(!password.isEmpty(), "the private key is encrypted: name its password file");
        try {
            EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(der);
            Cipher cipher = Cipher.getInstance(info.getAlgName());
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(info.getAlgName())
                            .generateSecret(new PBEKeySpec(password.toCharArray())),
                    info.getAlgParameters());
            return info.getKeySpec(cipher).getEncoded();
        } catch (IOException | NoSuchAlgorithmException e) {
            throw TlsErrors.of(
                    "the key's encryption is not supported: convert it with 'openssl pkcs8 -topk8"
                            + " -v2 aes256'");
        } catch (GeneralSecurityException e) {
            throw TlsErrors.of(
                    "the password does not decrypt the private key: correct the password file");
        }
    }

    /**
     * Wraps a PKCS #1 or SEC 1 key as PKCS #8, the only format that the JDK reads, using the public
     * key's algorithm identifier.
     */
    private static byte[] toPkcs8(byte[] bare, PublicKey publicKey) {
        byte[] info = publicKey.getEncoded();
        int start = 2 + Math.max(0, Byte.toUnsignedInt(info[1]) - LONG_LENGTH);
        byte[] algorithm =
                Arrays.copyOfRange(info, start, start + 2 + Byte.toUnsignedInt(info[start + 1]));
        return element(SEQUENCE, VERSION_0, algorithm, element(OCTET_STRING, bare));
    }

    private static byte[] element(byte tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(LONG_LENGTH | 2);
            out.write(length >> 8);
        } else if (length >= LONG_LENGTH) {
            out.write(LONG_LENGTH | 1);
        }
        out.write(length);
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
