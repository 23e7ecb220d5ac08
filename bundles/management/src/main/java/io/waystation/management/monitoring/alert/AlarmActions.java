package io.waystation.management.monitoring.alert;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.core.connect.ClusterStatus;

import org.jspecify.annotations.Nullable;

import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Acknowledges and silences alarms on behalf of one operator. Changes need a controller leader.
 * They affect neither the cluster check nor the metrics. Thread-safe.
 */
public final class AlarmActions {
    public static final Action ACKNOWLEDGE_ALARM =
            Action.of("ACKNOWLEDGE_ALARM", Role.OPERATOR).byName();
    public static final Action SILENCE_ALARM = Action.of("SILENCE_ALARM", Role.OPERATOR);

    static final int SILENCES_MAX = 100;
    private static final int MINUTES_MAX = 30 * 24 * 60;
    private static final int TEXT_CHARS_MAX = 400;

    private final ActionContext context;
    private final AlarmBoard board;
    private final HandlingStore store;
    private final InstantSource clock;

    public AlarmActions(
            ActionContext context, AlarmBoard board, HandlingStore store, InstantSource clock) {
        this.context = context;
        this.board = board;
        this.store = store;
        this.clock = clock;
    }

    @Endpoint(
            route = "POST /alarms/{name}/acknowledge",
            action = "ACKNOWLEDGE_ALARM",
            summary = "Acknowledges the active occurrences of an alarm, until they end")
    public void acknowledge(String name, @Default("") String comment) {
        acknowledgeFor(null, name, comment);
    }

    /**
     * Acknowledges the occurrences of an alarm that {@link Alarms#summaryOf} lists for an owner.
     *
     * @param owner null for all occurrences
     */
    public void acknowledgeFor(@Nullable Resource owner, String name, String comment) {
        context.filtered()
                .change(
                        ACKNOWLEDGE_ALARM,
                        new Change(target(owner, name), "", ("acknowledged " + comment).strip()),
                        () ->
                                record(
                                        name,
                                        requireActive(owner, name),
                                        checked("comment", comment)));
    }

    @Endpoint(
            route = "POST /alarms/{name}/unacknowledge",
            action = "ACKNOWLEDGE_ALARM",
            summary = "Withdraws the acknowledgement of an alarm")
    public void unacknowledge(String name) {
        unacknowledgeFor(null, name);
    }

    /** Withdraws what {@link #acknowledgeFor} has acknowledged. */
    public void unacknowledgeFor(@Nullable Resource owner, String name) {
        context.filtered()
                .change(
                        ACKNOWLEDGE_ALARM,
                        new Change(target(owner, name), "acknowledged", "new"),
                        () -> withdraw(owner, known(name)));
    }

    private static String target(@Nullable Resource owner, String name) {
        return owner == null ? name : name + " " + owner.name();
    }

    private void withdraw(@Nullable Resource owner, String name) {
        boolean ownsAll =
                owner == null && context.permitted(ACKNOWLEDGE_ALARM).test(Resource.CLUSTER);
        store.change(now ->
                ownsAll
                        ? now.withAcknowledgements(
                                now.acknowledgements().stream()
                                        .filter(each -> !each.name().equals(name)))
                        : now.withoutAcknowledgementOf(Set.copyOf(own(owner, name))));
    }

    private void record(String name, List<Alarm.Cause> causes, String comment) {
        store.change(now ->
                now.with(
                        new Acknowledgement(
                                name, causes, clock.millis(), context.user(), comment)));
    }

    @Endpoint(
            route = "GET /alarms/silences",
            action = "SEE_CLUSTER",
            summary = "Lists the silences in force")
    public List<Silence> silences() {
        return context.read(ClusterStatus.SEE_CLUSTER, () -> store.current().silences());
    }

    /** Creates a {@link Silence}, also for an alarm that is not active yet. */
    @Endpoint(
            route = "POST /alarms/silences",
            action = "SILENCE_ALARM",
            summary = "Suppresses the notifications of an alarm, a place or both, for a time")
    public Silence silence(
            @Default("") String name,
            @Default("") String of,
            int minutes,
            @Default("") String comment) {
        String id = UUID.randomUUID().toString().substring(0, 8);
        String effect = "silence %s for %d min %s".formatted(id, minutes, comment).strip();
        return context.apply(
                SILENCE_ALARM,
                new Change((name + " " + of).strip(), "", effect),
                () -> {
                    if (name.isEmpty() && of.isBlank()) {
                        throw Reason.INVALID
                                .because(
                                        "SILENCE_TOO_WIDE",
                                        "A silence needs an alarm, a place or both")
                                .at("name");
                    }
                    if (minutes < 1 || minutes > MINUTES_MAX) {
                        throw Reason.INVALID
                                .because(
                                        "SILENCE_DURATION",
                                        "A silence must last from 1 minute to 30 days")
                                .at("minutes");
                    }
                    Silence silence =
                            new Silence(
                                    id,
                                    name.isEmpty() ? name : known(name),
                                    checked("of", of),
                                    clock.millis() + TimeUnit.MINUTES.toMillis(minutes),
                                    context.user(),
                                    checked("comment", comment));
                    store.change(now -> withinLimit(now.with(silence)));
                    return silence;
                });
    }

    @Endpoint(
            route = "DELETE /alarms/silences/{id}",
            action = "SILENCE_ALARM",
            summary = "Ends a silence")
    public void unsilence(String id) {
        context.change(
                SILENCE_ALARM,
                new Change("silence " + id, "", "ended"),
                () -> store.change(now -> without(now, id)));
    }

    private static AlarmHandling without(AlarmHandling now, String id) {
        AlarmHandling next = now.withoutSilences(silence -> silence.id().equals(id));
        if (next.equals(now)) {
            throw Reason.NOT_FOUND.because(
                    "SILENCE_UNKNOWN", "There is no silence {0}; it may have ended", id);
        }
        return next;
    }

    private static AlarmHandling withinLimit(AlarmHandling next) {
        if (next.silences().size() > SILENCES_MAX) {
            throw Reason.CONFLICT.because(
                    "SILENCE_LIMIT", "There are already {0} silences; end one first", SILENCES_MAX);
        }
        return next;
    }

    /** Returns the active occurrences of an alarm that the user may acknowledge. */
    private List<Alarm.Cause> own(@Nullable Resource owner, String name) {
        Predicate<Resource> isPermitted = context.permitted(ACKNOWLEDGE_ALARM);
        return board.list().stream()
                .filter(alarm -> alarm.is(name) && alarm.concerns(isPermitted))
                .filter(alarm -> owner == null || alarm.belongsTo(owner))
                .map(Alarm::cause)
                .toList();
    }

    private List<Alarm.Cause> requireActive(@Nullable Resource owner, String name) {
        List<Alarm.Cause> causes = own(owner, name);
        if (causes.isEmpty()) {
            throw Reason.NOT_FOUND.because(
                    "ALARM_NOT_ACTIVE", "No alarm named {0} is active", name);
        }
        return causes;
    }

    private String known(String name) {
        if (!AlarmCatalog.declares(name)
                && board.list().stream().noneMatch(alarm -> alarm.is(name))) {
            throw Reason.INVALID
                    .because("ALARM_UNKNOWN", "There is no alarm named {0}", name)
                    .at("name");
        }
        return name;
    }

    private static String checked(String field, String text) {
        if (text.length() > TEXT_CHARS_MAX || text.chars().anyMatch(Character::isISOControl)) {
            throw Reason.INVALID
                    .because(
                            "ALARM_TEXT",
                            "A place or comment must be one line of at most {0} characters",
                            TEXT_CHARS_MAX)
                    .at(field);
        }
        return text.strip();
    }
}
