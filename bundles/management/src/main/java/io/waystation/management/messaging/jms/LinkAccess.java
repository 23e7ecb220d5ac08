package io.waystation.management.messaging.jms;

import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;

import java.util.List;
import java.util.function.Function;

/**
 * The client users who gain access through a link between a JMS destination and a RocketMQ topic:
 * those with a permission on one of the two that they lack on the other. Each list has sorted
 * access keys. Immutable.
 *
 * @param accessControl whether access control is on. If not, the lists apply once it is enabled
 * @param permitted whether the user who asked may create the link
 * @param sendToTopic who can send to the RocketMQ topic, through the destination
 * @param readTopic who can read the RocketMQ topic, through the destination
 * @param sendToDestination who can send to the destination, through the RocketMQ topic
 * @param readDestination who can read the destination's messages, through the RocketMQ topic
 */
public record LinkAccess(
        boolean accessControl,
        boolean permitted,
        List<String> sendToTopic,
        List<String> readTopic,
        List<String> sendToDestination,
        List<String> readDestination) {

    /** Keeps four lists of long access keys within the limit of an audit record's field. */
    private static final int AUDITED_NAMES_MAX = 12;

    static LinkAccess of(
            AccessRules rules,
            boolean permitted,
            DestinationKind kind,
            String name,
            String rocketmqTopic) {
        Function<Permissions, Permission> destination =
                each -> each.ofJms(kind == DestinationKind.QUEUE, name);
        Function<Permissions, Permission> topic = each -> each.of(rocketmqTopic);
        return new LinkAccess(
                rules.isOn(),
                permitted,
                gainers(rules, Permission.PUB, destination, topic),
                gainers(rules, Permission.SUB, destination, topic),
                gainers(rules, Permission.PUB, topic, destination),
                gainers(rules, Permission.SUB, topic, destination));
    }

    private static List<String> gainers(
            AccessRules rules,
            Permission permission,
            Function<Permissions, Permission> own,
            Function<Permissions, Permission> other) {
        return rules.users().values().stream()
                .filter(user -> !user.isAdministrator())
                .filter(user -> own.apply(user.topics()).includes(permission))
                .filter(user -> !other.apply(user.topics()).includes(permission))
                .map(ClientRights::accessKey)
                .sorted()
                .toList();
    }

    /** Describes the gained access for the audit log. */
    String describe() {
        return "%s: send to the RocketMQ topic: %s; read it: %s; send to the JMS destination: %s; read it: %s"
                .formatted(
                        heading(accessControl),
                        names(sendToTopic),
                        names(readTopic),
                        names(sendToDestination),
                        names(readDestination));
    }

    static String heading(boolean accessControl) {
        return accessControl ? "access gained" : "access gained once access control is on";
    }

    static String names(List<String> users) {
        if (users.size() > AUDITED_NAMES_MAX) {
            return names(users.subList(0, AUDITED_NAMES_MAX))
                    + " and "
                    + (users.size() - AUDITED_NAMES_MAX)
                    + " more";
        }
        return users.isEmpty() ? "(nobody)" : String.join(", ", users);
    }
}
