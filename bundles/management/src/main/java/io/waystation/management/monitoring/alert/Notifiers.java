package io.waystation.management.monitoring.alert;

import io.waystation.controller.KeyValues;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.auth.LimitedRole;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.monitoring.notification.OutboxCopies;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * This node's notifiers, one for each type of receiver and for each role's webhook. Thread-safe.
 */
public final class Notifiers implements NodeAlarmSource, AutoCloseable {
    private final List<Notifier> all;

    /** A notifier stays after its role's webhook is removed, to empty its outbox. */
    private final Map<String, Notifier> byRole = new ConcurrentHashMap<>();

    private final Function<AlarmReceiver.Type, Notifier> factory;
    private final KeyValueCache settings;
    private final HandlingStore handling;

    /**
     * Loads the pending notifications.
     *
     * @param directory holds the files of the outboxes
     * @param isSender whether this node is responsible for sending notifications
     */
    public Notifiers(
            Installation installation,
            NodeTransport transport,
            NodeCalls calls,
            KeyValueCache settings,
            Path directory,
            BooleanSupplier isSender,
            HandlingStore handling) {
        this.handling = handling;
        Supplier<List<String>> peers =
                () ->
                        transport.nodes().stream()
                                .filter(node -> !node.equals(transport.self()))
                                .map(NodeId::value)
                                .toList();
        this.settings = settings;
        factory =
                type ->
                        new Notifier(
                                installation::origin,
                                type.name(),
                                () -> type.in(settings.view()),
                                isSender,
                                new OutboxCopies(type.name(), directory, calls, peers));
        all = AlarmReceiver.TYPES.stream().map(factory).toList();
    }

    /** Records the result of an alarm check, and starts sending. Does not wait for a receiver. */
    public void update(AlarmBoard board) {
        AlarmHandling current = handling.current();
        all.forEach(notifier -> notifier.update(board, current, _ -> true));
        KeyValues stored = settings.view().stored();
        for (String role : TeamWebHook.rolesIn(stored)) {
            byRole.computeIfAbsent(role, _ -> factory.apply(TeamWebHook.type(role)));
        }
        byRole.forEach((name, notifier) -> {
            Optional<LimitedRole> role = LimitedRole.find(stored, name);
            notifier.update(
                    board, current, resource -> role.isPresent() && role.get().covers(resource));
        });
    }

    private Stream<Notifier> notifiers() {
        return Stream.concat(all.stream(), byRole.values().stream());
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        return notifiers().flatMap(notifier -> notifier.alarms().stream()).toList();
    }

    @Override
    public void close() {
        notifiers().forEach(Notifier::close);
    }
}
