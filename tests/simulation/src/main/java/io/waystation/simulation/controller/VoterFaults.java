package io.waystation.simulation.controller;

import io.waystation.controller.protocol.Message;

/** Injects deliberate bugs into the voters' handling of leases. */
public interface VoterFaults {
    /** Injects no bugs. */
    VoterFaults NONE = new VoterFaults() {};

    /** Returns the lease extension that a starting voter finds on its disk. */
    default long recovered(long storedNs) {
        return storedNs;
    }

    /** Returns the message that a voter really sends. */
    default Message sent(Message message) {
        return message;
    }
}
