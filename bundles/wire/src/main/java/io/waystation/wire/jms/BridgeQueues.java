package io.waystation.wire.jms;

import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the queues that bridges to other JMS brokers keep for themselves. Lists omit them. */
public final class BridgeQueues {
    private static final Pattern OWN =
            Pattern.compile("waystation\\.(?:[\\w-]+\\.(?:state|echoes|jobs)|replies\\.\\w+)");
    private static final Pattern ASIDE = Pattern.compile("(waystation\\.[\\w-]+\\.)aside");

    private BridgeQueues() {}

    /**
     * Returns whether a queue belongs to a bridge. An aside queue that has outlived its bridge does
     * not, because only the list of queues still leads to its messages.
     *
     * @param exists tests the name of another queue
     */
    public static boolean contains(String queue, Predicate<String> exists) {
        Matcher aside = ASIDE.matcher(queue);
        return aside.matches()
                ? exists.test(aside.group(1) + "state")
                : OWN.matcher(queue).matches();
    }
}
