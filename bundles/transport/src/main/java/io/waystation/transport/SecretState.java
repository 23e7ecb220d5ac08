package io.waystation.transport;

import io.waystation.internal.transport.ClusterSecret;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node's cluster secrets. Immutable.
 *
 * @param current the secret that the node proves
 * @param held the secrets that it accepts, oldest first
 * @param retired the {@linkplain #hash hashes} of those that it no longer accepts
 */
record SecretState(String current, List<String> held, List<String> retired) {
    private static final String HEADER =
            "# Written by Waystation. Keep it private, and do not edit it. ";

    /** Returns the state of a node that has never taken part in a rotation. */
    static SecretState of(String secret) {
        return new SecretState(secret, List.of(secret), List.of());
    }

    List<String> accepted() {
        return Stream.concat(Stream.of(current), held.stream()).distinct().toList();
    }

    /**
     * Returns the state for a start. A setting applies unless a rotation has replaced its value.
     */
    SecretState startingWith(String setting) {
        if (held.contains(setting)) {
            // Only the rotation may retire the others, because peers may still prove them.
            return after(ClusterSecret.Step.USE, setting).orElse(this);
        }
        return retired.contains(hash(setting)) ? this : only(setting);
    }

    /** Returns the state after a step, or empty if the step belongs to another rotation. */
    Optional<SecretState> after(ClusterSecret.Step step, String secret) {
        if (step == ClusterSecret.Step.ACCEPT) {
            List<String> others = held.stream().filter(each -> !each.equals(secret)).toList();
            return Optional.of(
                    new SecretState(
                            current,
                            Stream.concat(others.stream(), Stream.of(secret)).toList(),
                            retired));
        }
        if (!held.getLast().equals(secret)) {
            return Optional.empty();
        }
        return Optional.of(
                step == ClusterSecret.Step.USE
                        ? new SecretState(secret, held, retired)
                        : only(secret));
    }

    private SecretState only(String secret) {
        return new SecretState(
                secret,
                List.of(secret),
                Stream.concat(retired.stream(), held.stream().map(SecretState::hash))
                        .filter(each -> !each.equals(hash(secret)))
                        .distinct()
                        .toList());
    }

    /** Returns a comment that ends in the hash of the rest, and then a line for each value. */
    String encode() {
        StringBuilder lines = new StringBuilder("current " + current + "\n");
        held.forEach(secret -> lines.append("accepted " + secret + "\n"));
        retired.forEach(hash -> lines.append("retired " + hash + "\n"));
        return HEADER + hash(lines.toString()) + "\n" + lines;
    }

    /** Parses the result of {@link #encode}, and throws if it was altered. */
    static SecretState decode(String text) throws IOException {
        SecretState state =
                new SecretState(
                        String.join("", values(text, "current ")),
                        values(text, "accepted "),
                        values(text, "retired "));
        if (!state.encode().equals(text)) {
            throw new IOException("it is damaged");
        }
        return state;
    }

    private static List<String> values(String text, String prefix) {
        return text.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    /** Returns the start of a text's SHA-256 hash. */
    static String hash(String text) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(text.getBytes(StandardCharsets.UTF_8)),
                            0,
                            Long.BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is part of every Java runtime", e);
        }
    }

    @Override
    public String toString() {
        return "SecretState[hidden]";
    }
}
