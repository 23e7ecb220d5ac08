package io.waystation.management.monitoring.alert;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.management.ManagementException;
import io.waystation.management.Resource;
import io.waystation.management.monitoring.notification.Notification;
import io.waystation.management.monitoring.notification.Origin;
import io.waystation.management.monitoring.notification.Outbox;
import io.waystation.management.monitoring.notification.OutboxCopies;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports the start and the end of every alarm to one type of receiver, at least once, unless the
 * receiver {@linkplain RejectedEvents always rejects} it. Among the nodes that can reach each
 * other, only one sends; its {@link Outbox} is copied to the others. The alarm checks set the pace:
 * each sends at most {@link AlarmReceiver#messagesPerCheck} messages. Thread-safe.
 */
public final class Notifier implements NodeAlarmSource, AutoCloseable {

    /**
     * The number of checks after a start during which no alarm counts as ended. The node needs them
     * to measure and confirm the conditions that it reported before its restart.
     */
    static final int WARM_UP_CHECKS = 4;

    /** The number of failed checks at which undelivered notifications become an alarm. */
    private static final int FAILURES_FOR_ALARM = 3;

    private static final Duration SET_ASIDE_ALARM = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);

    private final Supplier<Origin> origin;
    private final String type;
    private final Supplier<Optional<AlarmReceiver>> receiver;
    private final BooleanSupplier isSender;
    private final OutboxCopies copies;
    private final Outbox outbox;
    private volatile List<ReplicaAlarm> problems = List.of();
    private volatile SetAside setAside = SetAside.NONE;
    private volatile boolean isClosed;

    // The following fields are guarded by this.
    private long checks;
    private @Nullable Thread sending;
    private @Nullable AlarmReceiver lastReceiver;

    // The following fields are accessed only by the current sending thread.
    private final SendOrder order = new SendOrder();
    private final RejectedEvents rejected = new RejectedEvents();
    private int failures;

    /** The number of events that were set aside, and a description of the last. */
    private record SetAside(int count, String message, long alarmUntilMs) {
        static final SetAside NONE = new SetAside(0, "", 0);

        int recentCount() {
            return System.currentTimeMillis() < alarmUntilMs ? count : 0;
        }
    }

    /**
     * Creates a notifier.
     *
     * @param type the name of the type of receiver
     * @param receiver supplies the currently configured receiver
     * @param isSender whether this node is responsible for sending notifications
     */
    public Notifier(
            Supplier<Origin> origin,
            String type,
            Supplier<Optional<AlarmReceiver>> receiver,
            BooleanSupplier isSender,
            OutboxCopies copies) {
        this.origin = origin;
        this.type = type;
        this.receiver = receiver;
        this.isSender = isSender;
        this.copies = copies;
        outbox = copies.outbox();
    }

    /**
     * Records the result of an alarm check, and starts sending unless a send is in progress. Does
     * not block.
     *
     * @param audience selects the resources whose alarms the receiver gets
     */
    synchronized void update(
            AlarmBoard board, AlarmHandling handling, Predicate<Resource> audience) {
        checks++;
        AlarmReceiver to = receiver.get().orElse(null);
        boolean isOnDuty = to != null && isSender.getAsBoolean();
        if (!isOnDuty || !Optional.ofNullable(lastReceiver).equals(Optional.ofNullable(to))) {
            problems = List.of();
        }
        lastReceiver = to;
        if (to == null) {
            copies.clear();
            return;
        }
        // At its first check, a starting node may not be connected to the actual sender yet.
        if (!isOnDuty || checks == 1 || isClosed) {
            return;
        }
        observe(board, handling, audience);
        if (sending == null || !sending.isAlive()) {
            sending = Thread.ofVirtual().name("alarms").start(() -> send(to));
        }
    }

    /** A muted alarm does not begin. If it began earlier, its end is still reported. */
    private void observe(AlarmBoard board, AlarmHandling handling, Predicate<Resource> audience) {
        long nowMs = System.currentTimeMillis();
        PlannedRestart restart = handling.restart();
        if (audience.test(Resource.CLUSTER)
                && restart.isInProgress(nowMs)
                && !handling.isSilenced(Alarm.from(restart.notice()))) {
            outbox.announce(restart.notice());
        }
        boolean isWarmingUp = checks <= WARM_UP_CHECKS;
        Predicate<Alarm> mayHold = board.mayHold();
        outbox.observe(
                board.list().stream()
                        .filter(alarm ->
                                !handling.isSilenced(alarm) && !restart.explains(alarm, nowMs))
                        .filter(alarm -> alarm.concerns(audience))
                        .map(alarm -> alarm.restrictedTo(audience).describe())
                        .toList(),
                alarm -> isWarmingUp || mayHold.test(Alarm.from(alarm)),
                nowMs);
    }

    private void send(AlarmReceiver to) {
        // Copy first, so that a successor knows of a start that the receiver may have accepted.
        copies.synchronize();
        outbox.removeDuplicates(System.currentTimeMillis());
        List<Notification> pending = outbox.pending();
        rejected.retain(pending);
        if (pending.isEmpty()) {
            return;
        }
        for (int i = 0; i < to.messagesPerCheck() && !pending.isEmpty() && !isClosed; i++) {
            List<Notification> group = order.next(pending, each -> fits(to, each));
            try {
                deliver(to, group);
            } catch (RuntimeException e) {
                if (e.getCause() instanceof AlarmReceiver.ContentRejected
                        && rejected.recordRejection(group)) {
                    setAside(group.getFirst(), describe(e));
                } else {
                    order.failed(group);
                    recordFailure(pending.size(), describe(e));
                }
                break;
            }
            pending = outbox.pending();
        }
        copies.synchronize();
    }

    private void deliver(AlarmReceiver to, List<Notification> group) {
        Map<String, Object> fields = new LinkedHashMap<>(Notification.message(origin.get(), group));
        if (group.size() == 1) {
            Alarm alarm = Alarm.from(group.getFirst().episode().alarm());
            fields.put("name", alarm.name());
            fields.put("severity", alarm.severity().name());
        }
        List<String> refused = to.send(fields);
        rejected.recordDelivery();
        complete(group);
        if (!refused.isEmpty()) {
            String message = AlarmReceiver.describeRefused(refused).toString();
            LOG.warn("{}", message);
            problems = problem("RECIPIENT_REFUSED", refused.size(), message);
        }
    }

    private void complete(List<Notification> group) {
        group.forEach(outbox::markDelivered);
        order.delivered(group);
        if (!order.retainFailuresOf(outbox.pending())) {
            failures = 0;
            problems = List.of();
        }
    }

    /** The alarm does not quote the event, because the receiver would reject that too. */
    private void setAside(Notification event, @Nullable String reason) {
        LOG.error(
                "A notification was set aside ({}): {}",
                reason,
                Notification.message(origin.get(), List.of(event)).get("text"));
        complete(List.of(event));
        setAside =
                new SetAside(
                        setAside.recentCount() + 1,
                        "A notification about %s was set aside; the node's log has its text. %s"
                                .formatted(Alarm.from(event.episode().alarm()).name(), reason),
                        System.currentTimeMillis() + SET_ASIDE_ALARM.toMillis());
    }

    /** Omits the message of an unexpected exception, because it may quote a secret URL. */
    private static @Nullable String describe(RuntimeException failure) {
        return failure instanceof ManagementException
                ? failure.getMessage()
                : "Internal error: "
                        + failure.getClass().getName()
                        + Stream.of(failure.getStackTrace())
                                .limit(1)
                                .map(frame -> " at " + frame)
                                .collect(Collectors.joining());
    }

    private void recordFailure(int waiting, @Nullable String message) {
        LOG.warn("Failed to send alert notification: {}", message);
        if (++failures >= FAILURES_FOR_ALARM) {
            problems = problem("NOTIFICATION_FAILED", waiting, message);
        }
    }

    private boolean fits(AlarmReceiver to, List<Notification> group) {
        return to.acceptsGroup(
                String.valueOf(Notification.message(origin.get(), group).get("text")));
    }

    private List<ReplicaAlarm> problem(String kind, long value, @Nullable String message) {
        return List.of(new ReplicaAlarm(kind, type, value, String.valueOf(message)));
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        List<ReplicaAlarm> all = new ArrayList<>(problems);
        SetAside last = setAside;
        if (last.recentCount() > 0) {
            all.addAll(problem("NOTIFICATION_SET_ASIDE", last.count(), last.message()));
        }
        return all;
    }

    /** Waits for the send in progress, and returns whether it has ended. */
    boolean awaitIdle(Duration timeout) throws InterruptedException {
        Thread current;
        synchronized (this) {
            current = sending;
        }
        return current == null || current.join(timeout);
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            if (!awaitIdle(Duration.ofSeconds(2))) {
                LOG.info("A notification is still in flight at shutdown, and may be repeated");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        copies.close();
    }
}
