package io.waystation.management.definitions;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

/** An error that has been traced to a line of the file. */
final class LineException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    LineException(int line, String problem) {
        this(line, Reason.INVALID, problem);
    }

    LineException(int line, Reason reason, String problem) {
        super("Line " + line + ": " + problem);
        this.reason = reason;
    }

    ManagementException forUser() {
        return new ManagementException(reason, String.valueOf(getMessage()), this);
    }
}
