package io.waystation.management.messaging.jms;

import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.JmsNames;
import io.waystation.internal.access.Permission;
import io.waystation.wire.jms.AddressPattern;
import io.waystation.wire.jms.MessageRoute;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * The client users who gain access through a message route, also together with the routes before
 * and after it. Selectors are not considered. Each list has sorted access keys. Immutable.
 *
 * @param accessControl whether access control is on. If not, the lists apply once it is enabled
 * @param permitted whether the user who asked may save the route
 * @param sendToTargets who may send to a source, but not to every target
 * @param readSource who may read a target, but not every source
 */
public record RouteAccess(
        boolean accessControl,
        boolean permitted,
        List<String> sendToTargets,
        List<String> readSource) {

    static RouteAccess of(
            AccessRules rules,
            boolean permitted,
            MessageRoute route,
            Collection<MessageRoute> saved) {
        List<MessageRoute> others = new ArrayList<>(saved);
        others.removeIf(each -> each.name().equals(route.name()));
        others.add(MessageRoute.BUILT_IN);
        List<AddressPattern> sources =
                chain(route, others, (next, known) -> feeds(next, known)).stream()
                        .map(MessageRoute::from)
                        .toList();
        List<AddressPattern> targets =
                chain(route, others, (next, known) -> feeds(known, next)).stream()
                        .flatMap(each -> each.reach().stream())
                        .toList();
        return new RouteAccess(
                rules.isOn(),
                permitted,
                gainers(rules, Permission.PUB, sources, targets),
                gainers(rules, Permission.SUB, targets, sources));
    }

    private static boolean feeds(MessageRoute earlier, MessageRoute later) {
        return earlier.reach().stream().anyMatch(later.from()::overlaps);
    }

    /** Returns a route and all that connect to it in one direction. */
    private static List<MessageRoute> chain(
            MessageRoute route,
            List<MessageRoute> others,
            BiPredicate<MessageRoute, MessageRoute> connects) {
        List<MessageRoute> chain = new ArrayList<>(List.of(route));
        List<MessageRoute> rest = new ArrayList<>(others);
        for (int i = 0; i < chain.size(); i++) {
            MessageRoute known = chain.get(i);
            List<MessageRoute> next =
                    rest.stream().filter(each -> connects.test(each, known)).toList();
            chain.addAll(next);
            rest.removeAll(next);
        }
        return chain;
    }

    private static List<String> gainers(
            AccessRules rules,
            Permission permission,
            List<AddressPattern> own,
            List<AddressPattern> other) {
        return rules.users().values().stream()
                .filter(user -> !user.isAdministrator())
                .filter(user -> hasName(own, user, permission, true))
                .filter(user -> hasName(other, user, permission, false))
                .map(ClientRights::accessKey)
                .sorted()
                .toList();
    }

    private static boolean hasName(
            List<AddressPattern> patterns,
            ClientRights user,
            Permission permission,
            boolean isAllowed) {
        for (AddressPattern pattern : patterns) {
            var names =
                    new JmsNames(
                            pattern.isLimitedToQueues(),
                            pattern.names().segments(),
                            pattern.names()::matches);
            if (names.find(user.topics(), each -> each.includes(permission) == isAllowed) != null) {
                return true;
            }
        }
        return false;
    }

    /** Describes the gained access for the audit log. */
    String describe() {
        return "%s: send to the targets: %s; read the source: %s"
                .formatted(
                        LinkAccess.heading(accessControl),
                        LinkAccess.names(sendToTargets),
                        LinkAccess.names(readSource));
    }
}
