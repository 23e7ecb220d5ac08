package io.waystation.internal.access;

import java.util.stream.Stream;

/** Permission to publish, to subscribe, both or neither. */
public enum Permission {
    DENY("DENY"),
    PUB("PUB"),
    SUB("SUB"),
    PUB_SUB("PUB|SUB");

    private final String text;

    Permission(String text) {
        this.text = text;
    }

    /**
     * Parses a permission that is written in RocketMQ's ACL notation.
     *
     * @throws IllegalArgumentException if the text is not a permission
     */
    public static Permission of(String text) {
        return Stream.of(values())
                .filter(permission -> permission.text.equals(text))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "'" + text + "' must be one of DENY, PUB, SUB, PUB|SUB"));
    }

    public boolean includes(Permission needed) {
        return this == needed || this == PUB_SUB;
    }

    @Override
    public String toString() {
        return text;
    }
}
