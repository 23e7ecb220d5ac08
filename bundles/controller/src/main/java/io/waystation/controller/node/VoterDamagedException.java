package io.waystation.controller.node;

/** A voter's files are known to hold wrong or incomplete data. */
final class VoterDamagedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    VoterDamagedException(String message) {
        super(message);
    }
}
