package io.waystation.broker.jms.session;

import io.waystation.broker.jms.policy.StoredRoute;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.request.Caller;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.JmsNames;
import io.waystation.internal.access.Permission;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a caller may read everything that can arrive through a pattern or a subscription,
 * including the messages of destinations that do not exist yet. Stateless.
 */
public final class ReadRights {
    private ReadRights() {}

    /**
     * Throws unless the caller may read a subscription and all topics that feed it without a saved
     * route.
     */
    public static void require(Caller caller, Subscription subscription) {
        JmsAddress address = subscription.destination().address();
        // The topic of a wildcard or composite subscription only gives it a name and settings.
        if (address.isQueue() || subscription.sources().isEmpty()) {
            caller.require(Permission.SUB, address);
        }
        StoredRoute route = subscription.route();
        if (route == null || !route.isSaved()) {
            require(caller, "topic", subscription.sources());
        }
    }

    /** Throws unless the caller may read every name that matches one of the patterns. */
    static void require(Caller caller, String kind, List<DestinationPattern> patterns) {
        for (DestinationPattern pattern : patterns) {
            String denied = deniedName(caller, kind, pattern);
            if (denied != null) {
                throw JmsError.SECURITY.exception(
                        "Client user %s lacks SUB on %s %s%s"
                                .formatted(
                                        caller.user(),
                                        kind,
                                        denied.replace(JmsNames.ANY_TEXT, "*"),
                                        denied.equals(pattern.text())
                                                ? ""
                                                : ", which " + pattern + " matches"));
            }
        }
    }

    /**
     * Parses the patterns that a caller asks for, and checks that it may read them. {@code T.>}
     * also matches {@code T}, which RocketMQ's prefix rule {@code T.*=SUB} does not cover. For such
     * a caller, the result is {@code T.*.>}.
     */
    static List<DestinationPattern> permitted(Caller caller, String kind, List<String> texts) {
        List<DestinationPattern> patterns = new ArrayList<>();
        for (String text : texts) {
            String parent = text.endsWith(".>") ? text.substring(0, text.length() - 2) : "";
            DestinationPattern pattern = DestinationPattern.parse(text);
            boolean excludesParent =
                    !parent.isEmpty()
                            && deniedName(caller, kind, DestinationPattern.parse(parent)) != null;
            patterns.add(excludesParent ? DestinationPattern.parse(parent + ".*.>") : pattern);
        }
        require(caller, kind, patterns);
        return List.copyOf(patterns);
    }

    /** Returns a matching name that the caller may not read, or null. */
    private static @Nullable String deniedName(
            Caller caller, String kind, DestinationPattern pattern) {
        ClientRights rights = caller.rights();
        return rights == null || rights.isAdministrator()
                ? null
                : new JmsNames(kind.equals("queue"), pattern.segments(), pattern::matches)
                        .find(rights.topics(), each -> !each.includes(Permission.SUB));
    }
}
