package io.waystation.management.audit;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * One line of an audit log. Each node writes its own, and has copies of the others'.
 *
 * @param log the node that wrote it, and behind the last {@code #} which of its logs: one with a
 *     new disk begins another
 * @param number counts from 1 without holes
 * @param atMs when it was done, epoch milliseconds
 * @param who the account's name, or what was given as one
 * @param from the address from which it came
 * @param action what was done
 * @param target to what
 * @param before what it was before; empty where nothing was
 * @param after what was asked for
 * @param result {@code done}, or why not
 * @param previousHash the {@code hash} of the record before; empty for the first
 * @param hash of everything else in the record, in hexadecimal
 */
public record AuditRecord(
        String log,
        long number,
        long atMs,
        String who,
        String from,
        String action,
        String target,
        String before,
        String after,
        String result,
        String previousHash,
        String hash) {

    /** The record that follows {@code previousHash}. */
    static AuditRecord chained(String log, long number, AuditEntry entry, String previousHash) {
        return new AuditRecord(
                log,
                number,
                entry.atMs(),
                entry.who(),
                entry.from(),
                entry.action(),
                entry.target(),
                entry.before(),
                entry.after(),
                entry.result(),
                previousHash,
                hash(log, number, entry, previousHash));
    }

    /** Who wrote it. */
    public String node() {
        return log.substring(0, log.lastIndexOf('#'));
    }

    /** Whether it is the next one of the same log. */
    boolean follows(AuditRecord earlier) {
        return log.equals(earlier.log)
                && number == earlier.number + 1
                && previousHash.equals(earlier.hash);
    }

    /** Whether nothing in it was changed since it was written. */
    boolean isGenuine() {
        AuditEntry entry = new AuditEntry(atMs, who, from, action, target, before, after, result);
        return hash.equals(hash(log, number, entry, previousHash));
    }

    private static String hash(String log, long number, AuditEntry entry, String previousHash) {
        MessageDigest digest = sha256();
        add(digest, previousHash);
        add(digest, log);
        add(digest, Long.toString(number));
        add(digest, Long.toString(entry.atMs()));
        add(digest, entry.who());
        add(digest, entry.from());
        add(digest, entry.action());
        add(digest, entry.target());
        add(digest, entry.before());
        add(digest, entry.after());
        add(digest, entry.result());
        return HexFormat.of().formatHex(digest.digest());
    }

    /** With its length, so that nothing can move from one field into the next. */
    private static void add(MessageDigest digest, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        digest.update((bytes.length + ":").getBytes(StandardCharsets.US_ASCII));
        digest.update(bytes);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
