package io.waystation.broker.jms.schedule;

import io.waystation.broker.jms.policy.StoredRoute;
import io.waystation.broker.jms.queue.Catalog;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.session.ReadRights;
import io.waystation.internal.access.Permission;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.HashMap;
import java.util.Map;

/**
 * Decides which copies a caller may see and cancel: those that it could both have sent and receive.
 * An instance serves one step, on the group's executor.
 */
final class ScheduleRights {
    private final Caller caller;
    private final Catalog catalog;
    private final Map<Subscription, Boolean> readable = new HashMap<>();

    ScheduleRights(Caller caller, Catalog catalog) {
        this.caller = caller;
        this.catalog = catalog;
    }

    boolean permits(Subscription holder, JmsFields headers) {
        Destination location = holder.destination();
        if (caller.isAdministrator()) {
            return true;
        } else if (location.address().isTemporary()) {
            return location.quota().user().equals(caller.user());
        }
        JmsAddress sentTo = headers.get(JmsField.DESTINATION);
        boolean maySend =
                caller.may(Permission.PUB, location.address())
                        || (!sentTo.isTemporary() && caller.may(Permission.PUB, sentTo));
        return maySend
                && (readable.computeIfAbsent(holder, this::mayRead) || readsTopic(holder, sentTo))
                && !(holder.spec().isSchedule() && isForwarded(location, headers));
    }

    private boolean mayRead(Subscription holder) {
        try {
            ReadRights.require(caller, holder);
            return true;
        } catch (WireException denied) {
            return false;
        }
    }

    /** A reader of a topic needs no right to the other topics of a wildcard subscription. */
    private boolean readsTopic(Subscription holder, JmsAddress sentTo) {
        return !holder.destination().address().isQueue()
                && sentTo.kind() == JmsAddress.Kind.TOPIC
                && caller.may(Permission.SUB, sentTo)
                && holder.sources().stream().anyMatch(each -> each.matches(sentTo.name()));
    }

    /** Such a message will not reach the topic's readers, and its targets are not yet known. */
    private boolean isForwarded(Destination topic, JmsFields headers) {
        for (StoredRoute each : topic.routesIn(catalog.routes())) {
            if (each.route().isForward() && each.selector().matches(headers, 1)) {
                return each.route().isVirtual()
                        || each.route().to().stream()
                                .noneMatch(target -> receives(target.address()));
            }
        }
        return false;
    }

    private boolean receives(JmsAddress target) {
        return caller.may(Permission.SUB, target)
                && catalog.get(target).routesIn(catalog.routes()).stream()
                        .noneMatch(each -> each.route().isForward());
    }
}
