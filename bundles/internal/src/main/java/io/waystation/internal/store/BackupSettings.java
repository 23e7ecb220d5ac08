package io.waystation.internal.store;

import io.waystation.internal.cluster.FormatVersion;
import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.settings.SettingText;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The users and settings in a backup, including secrets. Immutable.
 *
 * <p>The file starts with this header:
 *
 * <pre>
 * int8      format version (1)
 * int8      1 if the file is protected by a passphrase, otherwise 0
 * 16 bytes  salt
 * 12 bytes  nonce
 * </pre>
 *
 * <p>The rest is text in Java properties format, encrypted with AES-GCM under a key derived with
 * PBKDF2. Without a passphrase anyone can derive the key, so the encryption only detects
 * corruption.
 *
 * @param values the shared key-values, such as accounts, API tokens, client users, console
 *     settings, the site configuration and the backup schedule
 * @param configuration the cluster's configuration document. Keys that name nodes are omitted,
 *     except those that list the members of broker groups
 * @param nodeSettings the text of the node's settings file
 * @param cluster the management service's versioned document of the topology and certificates;
 *     empty if an earlier release wrote the backup
 */
public record BackupSettings(
        Map<String, String> values,
        Map<String, String> configuration,
        String nodeSettings,
        String cluster) {
    /** The name of the file that holds the users and settings in a backup directory. */
    public static final String IN_BACKUP = "settings.bin";

    /**
     * The name of the file that holds the restored users and settings in a node's data directory,
     * until the cluster has imported them.
     */
    public static final String PENDING = "restored-settings";

    /** The key in the values of a {@link #PENDING} file with which the current accounts stay. */
    public static final String KEEP_ACCOUNTS = "keep-accounts";

    private static final String DERIVED = "derived-from-recovery-passphrase:";
    private static final byte VERSION = 1;
    private static final int SALT_AT = 2;
    private static final int NONCE_AT = 18;
    private static final int HEADER_BYTES = 30;
    private static final int TAG_BITS = 128;
    private static final int KEY_BITS = 256;
    private static final int ITERATIONS = 600_000;
    private static final int FILE_BYTES_MAX = 16 << 20;
    private static final String VALUE = "value.";
    private static final String CONFIGURATION = "configuration.";
    private static final String NODE = "node";
    private static final String CLUSTER = "cluster";

    public BackupSettings {
        values = Map.copyOf(values);
        configuration = Map.copyOf(configuration);
    }

    /** Creates settings without the topology and certificates. */
    public BackupSettings(
            Map<String, String> values, Map<String, String> configuration, String nodeSettings) {
        this(values, configuration, nodeSettings, "");
    }

    /**
     * Reads a passphrase or another secret from the first line of a file. The line must not be
     * blank.
     */
    public static String readPassphrase(Path file) throws IOException {
        String line = SettingText.read(file).lines().findFirst().orElse("").strip();
        Check.input(!line.isEmpty(), "The first line of %s is empty: put the secret there", file);
        return line;
    }

    /**
     * Returns the passphrase with which a cluster encrypts backups in place of its recovery
     * passphrase. The cluster can store it, because it does not recover the key of the stored
     * secrets. Takes a fraction of a second.
     */
    public static String derive(String recoveryPassphrase) {
        String normalized = Normalizer.normalize(recoveryPassphrase, Normalizer.Form.NFKC).strip();
        try {
            return DERIVED
                    + HexFormat.of()
                            .formatHex(key(normalized, DERIVED.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("PBKDF2 is part of every Java runtime", e);
        }
    }

    /** Returns whether a passphrase is a result of {@link #derive}. */
    public static boolean isDerived(String passphrase) {
        return passphrase.startsWith(DERIVED);
    }

    /**
     * Encrypts these settings and durably writes them to a file that only its owner can read. The
     * passphrase may be empty.
     */
    public void write(Path file, String passphrase) throws IOException {
        DurableFiles.replace(
                file,
                encode(passphrase),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /** Returns the bytes that {@link #write} stores. The passphrase may be empty. */
    public byte[] encode(String passphrase) throws IOException {
        Properties all = new Properties();
        values.forEach((key, value) -> all.setProperty(VALUE + key, value));
        configuration.forEach((key, value) -> all.setProperty(CONFIGURATION + key, value));
        all.setProperty(NODE, nodeSettings);
        all.setProperty(CLUSTER, cluster);
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        all.store(plain, null);

        byte[] header = new byte[HEADER_BYTES];
        new SecureRandom().nextBytes(header);
        header[0] = VERSION;
        header[1] = (byte) (passphrase.isEmpty() ? 0 : 1);
        try {
            byte[] sealed =
                    cipher(Cipher.ENCRYPT_MODE, header, passphrase).doFinal(plain.toByteArray());
            Check.input(
                    HEADER_BYTES + sealed.length <= FILE_BYTES_MAX,
                    "The users and settings exceed 16 MiB");
            return ByteBuffer.allocate(HEADER_BYTES + sealed.length)
                    .put(header)
                    .put(sealed)
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot encrypt the users and settings", e);
        }
    }

    /** Returns whether a backup's settings file is protected by a passphrase. */
    public static boolean hasPassphrase(Path file) throws IOException {
        return bytes(file)[1] == 1;
    }

    /**
     * Reads and decrypts a backup's settings file. Fails with {@code ERROR} if the file is corrupt
     * or the passphrase is wrong.
     */
    public static BackupSettings read(Path file, String passphrase) throws IOException {
        return decode(file.toString(), bytes(file), passphrase);
    }

    /**
     * Decrypts the result of {@link #encode}, and fails like {@link #read}.
     *
     * @param file the name of the data in error messages
     */
    public static BackupSettings decode(String file, byte[] bytes, String passphrase)
            throws IOException {
        checkSize(file, bytes.length);
        FormatVersion.check(file, bytes[0], VERSION);
        boolean hasPassphrase = bytes[1] == 1;
        Check.input(
                !hasPassphrase || !passphrase.isEmpty(),
                "%s is encrypted: add --passphrase-file. It needs the passphrase with which it was"
                        + " taken: by default the recovery passphrase of that time",
                file);
        Properties all = new Properties();
        try {
            all.load(
                    new ByteArrayInputStream(
                            cipher(Cipher.DECRYPT_MODE, bytes, hasPassphrase ? passphrase : "")
                                    .doFinal(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES)));
        } catch (GeneralSecurityException e) {
            // The passphrase of cluster backups is stored in this form.
            String normalized = Normalizer.normalize(passphrase, Normalizer.Form.NFKC).strip();
            if (!normalized.equals(passphrase)) {
                return decode(file, bytes, normalized);
            }
            if (hasPassphrase && !isDerived(passphrase)) {
                return decode(file, bytes, derive(passphrase));
            }
            throw new WaystationException(
                    Category.ERROR,
                    file + " is damaged" + (hasPassphrase ? ", or the passphrase is wrong" : ""),
                    e);
        }
        return new BackupSettings(
                part(all, VALUE),
                part(all, CONFIGURATION),
                all.getProperty(NODE, ""),
                all.getProperty(CLUSTER, ""));
    }

    private static void checkSize(String file, long size) {
        Check.input(
                size > HEADER_BYTES + TAG_BITS / Byte.SIZE && size <= FILE_BYTES_MAX,
                "%s is damaged: it has %s bytes",
                file,
                size);
    }

    private static byte[] bytes(Path file) throws IOException {
        checkSize(file.toString(), Files.size(file));
        byte[] bytes = Files.readAllBytes(file);
        FormatVersion.check(file.toString(), bytes[0], VERSION);
        return bytes;
    }

    private static Map<String, String> part(Properties all, String prefix) {
        return all.stringPropertyNames().stream()
                .filter(key -> key.startsWith(prefix))
                .collect(Collectors.toMap(key -> key.substring(prefix.length()), all::getProperty));
    }

    private static byte[] key(String passphrase, byte[] salt) throws GeneralSecurityException {
        return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(
                        new PBEKeySpec(passphrase.toCharArray(), salt, ITERATIONS, KEY_BITS))
                .getEncoded();
    }

    private static Cipher cipher(int mode, byte[] header, String passphrase)
            throws GeneralSecurityException {
        byte[] key =
                passphrase.isEmpty()
                        ? new byte[KEY_BITS / Byte.SIZE]
                        : key(passphrase, Arrays.copyOfRange(header, SALT_AT, NONCE_AT));
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(key, "AES"),
                new GCMParameterSpec(TAG_BITS, header, NONCE_AT, HEADER_BYTES - NONCE_AT));
        cipher.updateAAD(header, 0, HEADER_BYTES);
        return cipher;
    }

    @Override
    public String toString() {
        return "BackupSettings" + values.keySet();
    }
}
