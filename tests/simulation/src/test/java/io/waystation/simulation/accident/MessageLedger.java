package io.waystation.simulation.accident;

import io.waystation.system.server.DiskImage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Records which messages were acknowledged, and which lost their last copy through an injected
 * fault. Each message body contains the message's number, so tests can find messages by searching
 * the raw bytes of a disk image. Thread-safe.
 */
final class MessageLedger {
    private static final String MARK = "<message ";
    private static final int DIGITS = 8;

    /**
     * Twice the shortest site lease that a scenario sets. A site cannot lose its lease to the other
     * site and get it back within this time.
     */
    private static final Duration TWO_LEASES = Duration.ofSeconds(4);

    /** An acknowledged send, with the times of its request and its response. */
    record Acknowledgement(int message, String node, long sentNs, long receivedNs) {
        String site() {
            return Layout.siteOf(node);
        }
    }

    private final List<Acknowledgement> acknowledgements = new ArrayList<>();
    private final List<Long> siteCommandsNs = new ArrayList<>();
    private final BitSet destroyed = new BitSet();
    private int next;

    synchronized int nextMessage() {
        return next++;
    }

    /**
     * Builds the body of the message with the given number. The body contains the number twice, in
     * case a block boundary in a file splits one occurrence.
     */
    static String body(int message, int paddingBytes) {
        String label = String.format(Locale.ROOT, "%s%0" + DIGITS + "d>", MARK, message);
        return label + "x".repeat(paddingBytes) + label;
    }

    static BitSet messagesIn(String text) {
        BitSet found = new BitSet();
        for (int at = text.indexOf(MARK); at >= 0; at = text.indexOf(MARK, at + 1)) {
            int from = at + MARK.length();
            if (text.startsWith(">", from + DIGITS)
                    && text.substring(from, from + DIGITS)
                            .chars()
                            .allMatch(c -> c >= '0' && c <= '9')) {
                found.set(Integer.parseInt(text, from, from + DIGITS, 10));
            }
        }
        return found;
    }

    /**
     * Returns the numbers of the messages on a disk, ignoring snapshots that are still being
     * downloaded.
     */
    static BitSet messagesOn(DiskImage disk) {
        BitSet found = new BitSet();
        disk.files()
                .forEach((name, content) -> {
                    if (!name.contains("incoming")) {
                        found.or(messagesIn(content));
                    }
                });
        return found;
    }

    synchronized void acknowledged(Acknowledgement acknowledgement) {
        acknowledgements.add(acknowledgement);
    }

    synchronized void destroyed(BitSet messages) {
        destroyed.or(messages);
    }

    /** Records the time of an operator command that may have changed which site is the primary. */
    synchronized void siteCommand() {
        siteCommandsNs.add(System.nanoTime());
    }

    /** Returns the acknowledgements of the sends that began after the given time. */
    synchronized List<Acknowledgement> since(long timeNs) {
        return acknowledgements.stream().filter(each -> each.sentNs - timeNs > 0).toList();
    }

    /** Returns the site that acknowledged the latest send. */
    synchronized String lastSite() {
        return acknowledgements.getLast().site();
    }

    /** Returns the messages that must be readable or in quarantine. */
    synchronized BitSet required() {
        BitSet required = new BitSet();
        acknowledgements.forEach(each -> required.set(each.message));
        required.andNot(destroyed);
        return required;
    }

    /**
     * Searches for a split brain, in which both sites accepted writes at the same time. It is
     * detected as three acknowledgements in the site order A, B, A, within two lease durations and
     * with no operator command in between.
     */
    synchronized Optional<String> findOverlappingSites() {
        for (Acknowledgement middle : acknowledgements) {
            Acknowledgement before = null;
            Acknowledgement after = null;
            for (Acknowledgement other : acknowledgements) {
                if (other.site().equals(middle.site())) {
                    continue;
                }
                if (other.receivedNs - middle.sentNs < 0) {
                    before = other;
                } else if (after == null && other.sentNs - middle.receivedNs > 0) {
                    after = other;
                }
            }
            if (before != null && after != null && isTooSoon(before.sentNs, after.receivedNs)) {
                return Optional.of(List.of(before, middle, after).toString());
            }
        }
        return Optional.empty();
    }

    private boolean isTooSoon(long fromNs, long toNs) {
        return toNs - fromNs < TWO_LEASES.toNanos()
                && siteCommandsNs.stream().noneMatch(at -> at - fromNs > 0 && toNs - at > 0);
    }
}
