package io.waystation.management.core.state;

import io.waystation.internal.file.DurableFiles;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.SecureRandom;

/**
 * A secret in a file that only the node's operating-system user can read. Presenting the secret
 * proves access to that user's files. Thread-safe.
 */
public final class SecretFile {

    /** The file with the single-use code that is required to create the first account. */
    public static final String SETUP_CODE = "setup-code";

    /**
     * The file with the key that the local command line uses to sign in. It is regenerated at each
     * start.
     */
    public static final String LOCAL_KEY = "local-key";

    /**
     * The characters from which secrets are generated; easily confused ones are omitted. A secret
     * of twenty characters has 99 bits of entropy.
     */
    private static final String ALPHABET = "abcdefghjkmnpqrstuvwxyz23456789";

    private static final int CHARS = 20;
    private static final int CHARS_IN_A_GROUP = 5;

    private final Path file;

    public SecretFile(Path dataDirectory, String name) {
        file = dataDirectory.resolve(name);
    }

    /** Generates the secret unless the file already exists. */
    public void createIfAbsent() {
        if (!Files.exists(file)) {
            write(file, random() + "\n");
        }
    }

    /** Atomically writes a file that only the node's operating-system user can read. */
    public static void write(Path file, String text) {
        write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Atomically writes a binary file that only the node's operating-system user can read. */
    public static void write(Path file, byte[] bytes) {
        try {
            DurableFiles.replace(
                    file,
                    bytes,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        } catch (IOException e) {
            throw Reason.FAILED
                    .because("FILE_NOT_WRITTEN", "Cannot write {0}: {1}", file, e)
                    .causedBy(e);
        }
    }

    /** Returns a new cryptographically random secret. */
    public static String random() {
        SecureRandom random = new SecureRandom();
        StringBuilder code = new StringBuilder();
        for (int i = 0; i < CHARS; i++) {
            if (i > 0 && i % CHARS_IN_A_GROUP == 0) {
                code.append('-');
            }
            code.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
        }
        return code.toString();
    }

    public String read() {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw Rejection.FILE_UNREADABLE.exception(file, e).causedBy(e);
        }
    }

    public boolean matches(String candidate) {
        try {
            byte[] expected = Files.readString(file).strip().getBytes(StandardCharsets.UTF_8);
            return MessageDigest.isEqual(
                    expected, candidate.strip().getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            throw Rejection.FILE_UNREADABLE.exception(file, e).causedBy(e);
        }
    }

    /** Deletes the file, and returns whether this call deleted it. */
    public boolean delete() {
        try {
            return Files.deleteIfExists(file);
        } catch (IOException e) {
            throw Reason.FAILED
                    .because("FILE_NOT_REMOVED", "Cannot remove {0}: {1}", file, e)
                    .causedBy(e);
        }
    }
}
