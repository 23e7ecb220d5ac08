package io.waystation.management.monitoring.alert;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.core.connect.ClusterStatus;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lists the cluster's alarms and tests notifications on behalf of one operator. Thread-safe. */
public final class Alarms {

    public static final Action TEST_NOTIFICATION =
            Action.of("TEST_NOTIFICATION", Role.ADMINISTRATOR);

    static final Map<String, String> TEST =
            Map.of("text", "Waystation: test notification", "event", "test");

    private final ActionContext context;
    private final AlarmBoard board;
    private final KeyValueCache settings;
    private final HandlingStore handling;

    public Alarms(
            ActionContext context,
            AlarmBoard board,
            KeyValueCache settings,
            HandlingStore handling) {
        this.context = context;
        this.board = board;
        this.settings = settings;
        this.handling = handling;
    }

    @Endpoint(
            route = "GET /alarms/summary",
            action = "SEE_CLUSTER",
            summary = "Lists each active alarm once, with its title, state and occurrences")
    public List<ClusterAlarm> summary() {
        return summary(_ -> true);
    }

    /** Returns the active alarms of one topic, consumer group or JMS destination. */
    public List<ClusterAlarm> summaryOf(Resource owner) {
        return summary(alarm -> alarm.belongsTo(owner));
    }

    private List<ClusterAlarm> summary(Predicate<Alarm> filter) {
        Predicate<Resource> isPermitted = context.permitted(ClusterStatus.SEE_CLUSTER);
        return ClusterAlarm.summarize(
                        visible(isPermitted).filter(filter).toList(), handling.current())
                .stream()
                .map(alarm -> alarm.restrictedTo(isPermitted))
                .toList();
    }

    private Stream<Alarm> visible(Predicate<Resource> isPermitted) {
        return context.filtered().read(ClusterStatus.SEE_CLUSTER, board::list).stream()
                .filter(alarm -> alarm.concerns(isPermitted));
    }

    /** Returns the occurrences of all active alarms, most urgent first. */
    @Endpoint(
            route = "GET /alarms",
            action = "SEE_CLUSTER",
            summary = "Lists the active alarms, most urgent first")
    public List<Alarm> list() {
        Predicate<Resource> isPermitted = context.permitted(ClusterStatus.SEE_CLUSTER);
        return visible(isPermitted).map(alarm -> alarm.restrictedTo(isPermitted)).toList();
    }

    /**
     * Sends a test notification to every configured receiver.
     *
     * @throws ManagementException INVALID if no receiver is configured, FAILED if a receiver or a
     *     recipient does not accept the notification
     */
    @Endpoint(
            route = "POST /alarms/test",
            action = "TEST_NOTIFICATION",
            summary = "Sends a test notification to every receiver")
    public void sendTestNotification() {
        context.change(
                TEST_NOTIFICATION,
                new Change("", "", ""),
                () -> {
                    List<AlarmReceiver> receivers =
                            AlarmReceiver.TYPES.stream()
                                    .map(type -> type.in(settings.view()))
                                    .flatMap(Optional::stream)
                                    .toList();
                    if (receivers.isEmpty()) {
                        throw Rejection.NO_RECEIVERS.exception();
                    }
                    List<Text> errors =
                            receivers.stream().flatMap(each -> test(each).stream()).toList();
                    if (!errors.isEmpty()) {
                        throw new ManagementException(
                                ManagementException.Reason.FAILED, Text.join("; ", errors));
                    }
                });
    }

    /** Returns the error instead of throwing it, so that the other receivers are tested too. */
    private static Optional<Text> test(AlarmReceiver receiver) {
        try {
            return Optional.of(receiver.send(TEST))
                    .filter(refused -> !refused.isEmpty())
                    .map(AlarmReceiver::describeRefused);
        } catch (ManagementException e) {
            return Optional.of(Text.of(e));
        }
    }

    /**
     * Returns whether a recent check has found nothing, not even a condition that awaits its
     * second.
     */
    public boolean isClear() {
        Predicate<Resource> isPermitted = context.permitted(ClusterStatus.SEE_CLUSTER);
        Predicate<Alarm> isRelevant = alarm -> alarm.concerns(isPermitted) || alarm.masksQueues();
        return context.filtered()
                .read(
                        ClusterStatus.SEE_CLUSTER,
                        () -> board.isClear(System.currentTimeMillis(), isRelevant));
    }

    /** Like {@link #isClear}, but disregards the warnings about applications. */
    public boolean isClusterClear() {
        return context.read(
                ClusterStatus.SEE_CLUSTER,
                () ->
                        board.isClear(
                                System.currentTimeMillis(),
                                alarm -> !alarm.type().concernsApplications()));
    }
}
