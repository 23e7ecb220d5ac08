package io.waystation.management.jms;

import io.waystation.wire.jms.JmsFields;

/**
 * An XA branch in doubt.
 *
 * @param xid hexadecimal: format id (4 bytes), global id length (1), global id, branch qualifier
 * @param state {@code PREPARED}, {@code HEURISTIC_COMMIT} or {@code HEURISTIC_ROLLBACK}
 */
public record JmsTransaction(
        String xid, String state, long startedAtMs, long sends, long acknowledgements) {
    /** An operator's resolution of an in-doubt branch. */
    public enum Decision {
        COMMIT,
        ROLLBACK,
        FORGET
    }

    /** Decodes an XA branch from one list item of a broker's response. */
    public static JmsTransaction of(JmsFields item) {
        Attributes values = new Attributes(item);
        return new JmsTransaction(
                values.text("xid"),
                values.text("state"),
                values.number("startedAtMs"),
                values.number("sends"),
                values.number("acknowledgements"));
    }
}
