package io.waystation.launcher.home;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Formats an exception chain as one line, omitting causes that repeat the previous message. */
public final class Causes {

    private static final int DEPTH_MAX = 10;

    private Causes() {}

    public static String describe(@Nullable Throwable throwable) {
        List<String> parts = new ArrayList<>();
        Throwable cause = throwable;
        for (int depth = 0; cause != null && depth < DEPTH_MAX; depth++) {
            String part = part(cause);
            if (parts.isEmpty() || !parts.getLast().contains(part)) {
                parts.add(part);
            }
            cause = cause.getCause();
        }
        return parts.isEmpty() ? "unknown error" : String.join(": ", parts);
    }

    private static String part(Throwable cause) {
        String message = cause.getMessage();
        // Prefix the message with the exception's class name, except for launcher and OSGi
        // exceptions, whose messages are self-explanatory.
        boolean plain =
                cause instanceof StartException
                        || cause.getClass().getName().startsWith("org.osgi.");
        String kind = cause.getClass().getSimpleName();
        return message == null || message.isBlank()
                ? kind
                : plain ? message : kind + ": " + message;
    }
}
