package io.waystation.management.state;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.file.DurableFiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.SecureRandom;

/**
 * A secret of this node, by which somebody shows that he can read the files of the node's user: no
 * other can read this one. Any thread.
 */
public final class SecretFile {

    /** Whoever makes the first account must know it; it can be used once. */
    public static final String SETUP_CODE = "setup-code";

    /** By which the node's own command line signs in; another one after each start. */
    public static final String LOCAL_KEY = "local-key";

    /** Without those that are read as one another; 20 of them are 97 bits. */
    private static final String ALPHABET = "abcdefghjkmnpqrstuvwxyz23456789";

    private static final int CHARS = 20;
    private static final int CHARS_IN_A_GROUP = 5;

    private final Path file;

    public SecretFile(Path dataFolder, String name) {
        file = dataFolder.resolve(name);
    }

    /** Makes the secret unless there is one. */
    public void make() {
        if (!Files.exists(file)) {
            write(file, random() + "\n");
        }
    }

    /** Writes, in one step, what only the node's user can read. */
    public static void write(Path file, String text) {
        write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    static void write(Path file, byte[] bytes) {
        try {
            DurableFiles.replace(
                    file,
                    bytes,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        } catch (IOException e) {
            throw new ManagementException(Reason.FAILED, "Cannot write " + file + ": " + e, e);
        }
    }

    /** Nobody guesses it. */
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

    public boolean isRight(String tried) {
        try {
            byte[] right = Files.readString(file).strip().getBytes(StandardCharsets.UTF_8);
            return MessageDigest.isEqual(right, tried.strip().getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            throw new ManagementException(Reason.FAILED, "Cannot read " + file + ": " + e, e);
        }
    }

    /** Deletes it; false for all but one of those who do. */
    public boolean take() {
        try {
            return Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new ManagementException(Reason.FAILED, "Cannot remove " + file + ": " + e, e);
        }
    }
}
