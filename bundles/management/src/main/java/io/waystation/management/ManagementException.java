package io.waystation.management;

import org.jspecify.annotations.Nullable;

/** Why something was not done. The message is for people and holds nothing secret. */
public final class ManagementException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** What kind of no it is. */
    public enum Reason {
        /** Nobody is signed in, or no longer: sign in (again). */
        NOT_SIGNED_IN,
        /** Name, password, code or token is wrong. */
        WRONG_SECRET,
        /** Too many wrong passwords: wait. */
        LOCKED,
        /** The role is not enough. */
        NOT_ALLOWED,
        /** What was asked for cannot be. */
        INVALID,
        /** It is not (or no longer) there. */
        NOT_FOUND,
        /** Somebody else has changed it meanwhile: look again. */
        CONFLICT,
        /** A broker, the name server or the disk did not do it; what was asked may be right. */
        FAILED
    }

    private final Reason reason;

    public ManagementException(Reason reason, String message) {
        this(reason, message, null);
    }

    public ManagementException(Reason reason, String message, @Nullable Throwable cause) {

        super(message, cause);
        this.reason = reason;
    }

    /** Returns the standard NOT_FOUND error for a named object, such as a topic. */
    public static ManagementException notFound(String kind, String name) {
        return new ManagementException(Reason.NOT_FOUND, "There is no " + kind + " " + name);
    }

    public Reason reason() {
        return reason;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
