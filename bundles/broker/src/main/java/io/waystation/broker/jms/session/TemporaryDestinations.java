package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.request.ClientLink;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Creates and deletes temporary destinations, and reports that to the sockets that watch them. */
final class TemporaryDestinations {
    private static final int ITEMS_PER_PUSH = 1_000;

    private final QueueStore store;

    /** The watching sockets by client user. */
    private final Map<String, Set<ClientLink>> watchers = new HashMap<>();

    /** The client users that have received each destination as a reply address. */
    private final Map<JmsAddress, Set<String>> repliers = new HashMap<>();

    TemporaryDestinations(QueueStore store) {
        this.store = store;
    }

    void create(ClientConnection connection, JmsAddress address) {
        boolean isNew = store.catalog().find(address) == null;
        Destination destination = store.catalog().ensure(address, connection.number);
        Consumers.requireAccess(connection, destination);
        destination.chargeTo(store.catalog().quotaOf(connection.user));
        if (isNew) {
            report(connection.user, itemOf(destination));
        }
    }

    void delete(ClientConnection connection, JmsAddress address) {
        if (!address.isTemporary()) {
            throw JmsError.INVALID_DESTINATION.exception("The " + address + " is not temporary");
        }
        Destination destination = store.catalog().find(address);
        if (destination != null) {
            Consumers.requireAccess(connection, destination);
            delete(connection, destination);
        }
    }

    /**
     * Reports a reply address to all sockets of the user that receives it. ActiveMQ's client sends
     * only to temporary destinations that it knows, and may reply on another connection.
     */
    void reveal(@Nullable JmsAddress replyTo, String user) {
        Destination destination =
                replyTo == null || !replyTo.isTemporary() ? null : store.catalog().find(replyTo);
        if (destination != null
                && !destination.quota().user().equals(user)
                && repliers.computeIfAbsent(replyTo, _ -> new HashSet<>()).add(user)) {
            report(user, itemOf(destination));
        }
    }

    void deleteAll(ClientConnection connection) {
        for (Destination destination : store.catalog().ownedBy(connection.number)) {
            delete(connection, destination);
            store.rows().checkpoint();
        }
    }

    /** Executes {@link io.waystation.wire.jms.JmsOperation#WATCH_TEMPORARIES}. */
    void watch(ClientLink link, String user, Collection<ClientConnection> connections) {
        watchers.computeIfAbsent(user, _ -> new LinkedHashSet<>()).add(link);
        Stream<Destination> own =
                connections.stream()
                        .filter(connection -> connection.user.equals(user))
                        .flatMap(connection -> store.catalog().ownedBy(connection.number).stream());
        Stream<Destination> revealed =
                repliers.entrySet().stream()
                        .filter(each -> each.getValue().contains(user))
                        .flatMap(each -> Stream.ofNullable(store.catalog().find(each.getKey())));
        Stream.concat(own, revealed)
                .map(TemporaryDestinations::itemOf)
                .gather(Gatherers.windowFixed(ITEMS_PER_PUSH))
                .forEach(items -> push(List.of(link), items));
    }

    void forgetClosedWatchers() {
        watchers.values().forEach(links -> links.removeIf(link -> !link.isOpen()));
        watchers.values().removeIf(Set::isEmpty);
    }

    private void delete(ClientConnection owner, Destination destination) {
        store.catalog().delete(destination);
        JmsFields item = itemOf(destination).with(JmsField.DELETED, true);
        report(owner.user, item);
        repliers.getOrDefault(destination.address(), Set.of()).forEach(user -> report(user, item));
        repliers.remove(destination.address());
    }

    private void report(String user, JmsFields item) {
        Set<ClientLink> links = watchers.get(user);
        if (links != null) {
            push(new ArrayList<>(links), List.of(item));
        }
    }

    private void push(List<ClientLink> links, List<JmsFields> items) {
        JmsFields push = new JmsFields().with(JmsField.ITEMS, items);
        store.rows().afterCommit(() -> links.forEach(link -> link.deliver(push)));
    }

    private static JmsFields itemOf(Destination destination) {
        return new JmsFields().with(JmsField.DESTINATION, destination.address());
    }
}
