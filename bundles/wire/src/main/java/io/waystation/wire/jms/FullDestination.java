package io.waystation.wire.jms;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text with which the broker refuses a send for a full destination. It is part of the protocol:
 * a gateway knows no {@linkplain MessageRoute routes}, and learns from it what a send waits for.
 * Stateless.
 */
public final class FullDestination {
    private static final Pattern TEXT =
            Pattern.compile(
                    "The (?:send to the )?(?:queue|topic) (.+?) (?:is full \\(\\d|was refused: )");

    private FullDestination() {}

    /** Returns the text for a destination that has reached its quota. */
    public static String describe(JmsAddress destination, long messages, long bytes) {
        return "The "
                + destination
                + " is full ("
                + messages
                + " messages, "
                + bytes
                + " bytes); consume messages or raise its quota";
    }

    /** Returns the text for a destination that may store no more for another reason. */
    public static String describe(JmsAddress destination, String reason) {
        return "The send to the " + destination + " was refused: " + reason;
    }

    /** Returns the name of the permanent destination that a refusal calls full, or null. */
    public static @Nullable String nameIn(Throwable refusal) {
        Matcher text = TEXT.matcher(String.valueOf(refusal.getMessage()));
        return text.find() ? text.group(1) : null;
    }
}
