package io.waystation.controller.node;

/** Thrown when a voter's files contain corrupt or incomplete data. */
final class VoterDamagedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    VoterDamagedException(String message) {
        super(message);
    }
}
