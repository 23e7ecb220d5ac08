package io.waystation.wire.jms;

import io.waystation.wire.WireException;

/**
 * The refusal of a send for which a destination has no room. The body of its response has that
 * {@link JmsField#DESTINATION}, because a gateway knows no {@linkplain MessageRoute routes}, and
 * learns from it what the send waits for.
 */
public final class FullDestination extends WireException {
    private static final long serialVersionUID = 1L;

    private final transient JmsAddress address;

    /**
     * Creates the refusal.
     *
     * @param error {@link JmsError#FULL} or {@link JmsError#BLOCKED}
     */
    public FullDestination(JmsError error, JmsAddress address, String message) {
        super(error.code(), message);
        this.address = address;
    }

    public JmsAddress address() {
        return address;
    }
}
