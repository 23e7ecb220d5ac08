package io.waystation.internal.tls;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.EncryptionScheme;
import org.bouncycastle.asn1.pkcs.KeyDerivationFunc;
import org.bouncycastle.asn1.pkcs.PBES2Parameters;
import org.bouncycastle.asn1.pkcs.PBKDF2Params;
import org.bouncycastle.asn1.pkcs.PKCS12PBEParams;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts the private keys that OpenSSL writes. Bouncy Castle parses them, and the JDK supplies
 * the ciphers: Bouncy Castle's own decryptors need its whole security provider.
 */
final class EncryptedKeys {
    /** Limits the time that a key can take to decrypt. OpenSSL's default is 2,048. */
    private static final int ITERATIONS_MAX = 10_000_000;

    private static final int LEGACY_SALT_BYTES = 8;
    private static final Pattern LEGACY =
            Pattern.compile("(?s).*?DEK-Info:\\h*([\\w-]+),\\h*(\\p{XDigit}+)(.*)");

    private static final Map<ASN1ObjectIdentifier, String> HASHES =
            Map.of(
                    PKCSObjectIdentifiers.id_hmacWithSHA1,
                    "SHA1",
                    PKCSObjectIdentifiers.id_hmacWithSHA224,
                    "SHA224",
                    PKCSObjectIdentifiers.id_hmacWithSHA256,
                    "SHA256",
                    PKCSObjectIdentifiers.id_hmacWithSHA384,
                    "SHA384",
                    PKCSObjectIdentifiers.id_hmacWithSHA512,
                    "SHA512");

    private enum Scheme {
        DES_EDE3_CBC(PKCSObjectIdentifiers.des_EDE3_CBC, "DESede", 24),
        AES_128_CBC(NISTObjectIdentifiers.id_aes128_CBC, "AES", 16),
        AES_192_CBC(NISTObjectIdentifiers.id_aes192_CBC, "AES", 24),
        AES_256_CBC(NISTObjectIdentifiers.id_aes256_CBC, "AES", 32);

        private final String id;
        private final String algorithm;
        private final int keyBytes;

        Scheme(ASN1ObjectIdentifier id, String algorithm, int keyBytes) {
            this.id = id.getId();
            this.algorithm = algorithm;
            this.keyBytes = keyBytes;
        }

        static Scheme find(Predicate<Scheme> matches) {
            return Stream.of(values())
                    .filter(matches)
                    .findFirst()
                    .orElseThrow(EncryptedKeys::unsupported);
        }

        byte[] decrypt(byte[] key, byte[] iv, byte[] encrypted) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    new SecretKeySpec(key, 0, keyBytes, algorithm),
                    new IvParameterSpec(iv));
            return cipher.doFinal(encrypted);
        }
    }

    private EncryptedKeys() {}

    static boolean isEncrypted(Pem.Block block) {
        return block.label().startsWith("ENCRYPTED") || block.body().contains("DEK-Info");
    }

    /**
     * Returns the DER of the key in an encrypted block. If the passphrase fails, it is tried
     * without surrounding white space, which editors add to password files.
     */
    static byte[] decrypt(Pem.Block block, String passphrase) {
        Check.input(
                !passphrase.isEmpty(),
                Text.of(
                                "PRIVATE_KEY_ENCRYPTED",
                                "the private key is encrypted: give its passphrase or name its"
                                        + " password file")
                        .at("passphrase"));
        return Stream.of(passphrase, passphrase.strip())
                .distinct()
                .flatMap(each -> tryDecrypt(block, each).stream())
                .findFirst()
                .orElseThrow(() ->
                        TlsErrors.of(
                                Text.of(
                                                "PRIVATE_KEY_PASSWORD",
                                                "the password does not decrypt the private"
                                                        + " key: correct the passphrase or the"
                                                        + " password file")
                                        .at("passphrase")));
    }

    private static Optional<byte[]> tryDecrypt(Pem.Block block, String passphrase) {
        try {
            Matcher legacy = LEGACY.matcher(block.body());
            byte[] der =
                    legacy.matches()
                            ? legacy(block.label(), legacy, passphrase)
                            : pkcs8(block.bytes(), passphrase);
            return Optional.of(der).filter(EncryptedKeys::isKey);
        } catch (WaystationException e) {
            throw e;
        } catch (RuntimeException malformed) {
            // Bouncy Castle reports a wrong structure with various unchecked exceptions.
            throw TlsErrors.of(
                    Text.of(
                                    "ENCRYPTED_KEY_DAMAGED",
                                    "the encrypted private key is damaged: copy the file again")
                            .at("pem"));
        } catch (IOException | NoSuchAlgorithmException e) {
            throw unsupported();
        } catch (GeneralSecurityException wrongPassphrase) {
            return Optional.empty();
        }
    }

    /** One wrong passphrase in 256 yields valid padding, so the structure is checked too. */
    private static boolean isKey(byte[] der) {
        try {
            return ASN1Sequence.getInstance(der).getObjectAt(0) instanceof ASN1Integer;
        } catch (RuntimeException malformed) {
            return false;
        }
    }

    private static byte[] pkcs8(byte[] der, String passphrase)
            throws IOException, GeneralSecurityException {
        EncryptedPrivateKeyInfo info = EncryptedPrivateKeyInfo.getInstance(der);
        AlgorithmIdentifier algorithm = info.getEncryptionAlgorithm();
        if (algorithm.getAlgorithm().equals(PKCSObjectIdentifiers.id_PBES2)) {
            return pbes2(
                    PBES2Parameters.getInstance(algorithm.getParameters()),
                    info.getEncryptedData(),
                    passphrase);
        }
        int _ = iterations(PKCS12PBEParams.getInstance(algorithm.getParameters()).getIterations());
        var parsed = new javax.crypto.EncryptedPrivateKeyInfo(der);
        Cipher cipher = Cipher.getInstance(parsed.getAlgName());
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(parsed.getAlgName())
                        .generateSecret(new PBEKeySpec(passphrase.toCharArray())),
                parsed.getAlgParameters());
        return cipher.doFinal(parsed.getEncryptedData());
    }

    private static byte[] pbes2(PBES2Parameters parameters, byte[] encrypted, String passphrase)
            throws GeneralSecurityException {
        KeyDerivationFunc function = parameters.getKeyDerivationFunc();
        if (!function.getAlgorithm().equals(PKCSObjectIdentifiers.id_PBKDF2)) {
            throw unsupported();
        }
        PBKDF2Params derivation = PBKDF2Params.getInstance(function.getParameters());
        EncryptionScheme encryption = parameters.getEncryptionScheme();
        Scheme scheme = Scheme.find(each -> each.id.equals(encryption.getAlgorithm().getId()));
        PBEKeySpec spec =
                new PBEKeySpec(
                        passphrase.toCharArray(),
                        derivation.getSalt(),
                        iterations(derivation.getIterationCount()),
                        scheme.keyBytes * Byte.SIZE);
        String hash = HASHES.get(derivation.getPrf().getAlgorithm());
        if (hash == null) {
            throw unsupported();
        }
        byte[] key =
                SecretKeyFactory.getInstance("PBKDF2WithHmac" + hash)
                        .generateSecret(spec)
                        .getEncoded();
        byte[] iv = ASN1OctetString.getInstance(encryption.getParameters()).getOctets();
        return scheme.decrypt(key, iv, encrypted);
    }

    private static int iterations(BigInteger count) {
        Check.input(
                count.signum() > 0 && count.compareTo(BigInteger.valueOf(ITERATIONS_MAX)) <= 0,
                Text.of(
                        "TLS_KEY_ITERATIONS",
                        "the key's iteration count is not from 1 to {0}: convert it with 'openssl"
                                + " pkcs8 -topk8 -v2 aes256'",
                        ITERATIONS_MAX));
        return count.intValue();
    }

    /** The key is two chained MD5 digests of the passphrase and the start of the IV. */
    private static byte[] legacy(String label, Matcher block, String passphrase)
            throws GeneralSecurityException {
        Scheme scheme = Scheme.find(each -> each.name().equals(block.group(1).replace('-', '_')));
        byte[] iv = HexFormat.of().parseHex(block.group(2));
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        int length = md5.getDigestLength();
        byte[] key = new byte[2 * length];
        for (int start = 0; start < key.length; start += length) {
            md5.update(key, 0, start);
            md5.update(passphrase.getBytes(StandardCharsets.UTF_8));
            md5.update(iv, 0, LEGACY_SALT_BYTES);
            md5.digest(key, start, length);
        }
        return scheme.decrypt(key, iv, new Pem.Block(label, block.group(3)).bytes());
    }

    private static WaystationException unsupported() {
        return TlsErrors.of(
                Text.of(
                                "KEY_ENCRYPTION_UNSUPPORTED",
                                "the key's encryption is not supported: convert it with 'openssl"
                                        + " pkcs8 -topk8 -v2 aes256'")
                        .at("pem"));
    }
}
