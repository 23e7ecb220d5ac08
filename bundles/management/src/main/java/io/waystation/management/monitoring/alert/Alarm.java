package io.waystation.management.monitoring.alert;

import io.waystation.management.Resource;
import io.waystation.management.monitoring.alert.AlarmType.Scope;
import io.waystation.management.monitoring.alert.AlarmType.Severity;
import io.waystation.management.monitoring.notification.Episode.Description;
import io.waystation.spi.alarm.AlarmSubject;
import io.waystation.spi.alarm.AlarmSubject.Kind;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One occurrence of an {@link AlarmType}. Immutable.
 *
 * @param kind the name, or {@code NODE} or {@code REPLICA} for most alarms that those report. The
 *     subject then starts with the name
 * @param of the affected node, group, replica or queue; see {@link Scope}
 * @param value the measured value, in a unit that depends on the type; 0 if it has none
 * @param sinceMs when this node first observed the condition, in epoch milliseconds
 * @param subject distinguishes between several alarms of the same kind from one source; empty if
 *     the console detected the alarm
 * @param detail the description in English; empty unless a node or a replica raised the alarm. It
 *     is only displayed, and decides nothing
 * @param subjects what the alarm is about
 */
public record Alarm(
        String name,
        Severity severity,
        String kind,
        String of,
        long value,
        long sinceMs,
        String subject,
        String detail,
        List<AlarmSubject> subjects) {
    /** The kinds that are no names. */
    public static final List<String> GENERAL_KINDS = List.of("NODE", "REPLICA");

    static final Comparator<Alarm> BY_URGENCY =
            Comparator.comparing(Alarm::severity)
                    .thenComparingInt(alarm -> AlarmCatalog.position(alarm.name));

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    /** The most topics that a sentence names. */
    private static final int NAMED_MAX = 5;

    /** The identity of an alarm, which stays the same when its value changes. */
    public record Cause(String kind, String of, String subject) {
        /** Identifies a condition that the console detects, by its name in the catalog. */
        public Cause(String name, String of) {
            this(name, of, "");
        }
    }

    /** Creates an alarm, with the name and severity that follow from its cause. */
    public static Alarm from(Cause cause, long value, long sinceMs, String detail) {
        return from(cause, value, sinceMs, detail, List.of());
    }

    private static Alarm from(
            Cause cause, long value, long sinceMs, String detail, List<AlarmSubject> reported) {
        boolean isGeneral = GENERAL_KINDS.contains(cause.kind);
        AlarmType type =
                AlarmCatalog.named(isGeneral ? cause.subject.split(" ", 2)[0] : cause.kind);
        String item = withoutName(cause.kind, cause.subject);
        boolean isRepaired =
                type.repeatedByMaster() && cause.of.contains("@") && !cause.of.endsWith("@" + item);
        return new Alarm(
                type.name(),
                isRepaired ? Severity.WARNING : type.severity(),
                cause.kind,
                cause.of,
                value,
                sinceMs,
                cause.subject,
                detail,
                AlarmSubjects.of(type, cause.of, item, reported));
    }

    static Alarm from(Description notified) {
        Cause cause = new Cause(notified.kind(), notified.of(), notified.subject());
        return from(cause, notified.value(), notified.sinceMs(), "");
    }

    /** Converts an alarm that a node, its plugin, or a replica ({@code group@node}) has raised. */
    static Alarm raisedBy(String source, ReplicaAlarm alarm, long nowMs) {
        Cause cause =
                AlarmCatalog.named(alarm.kind()).ownKind()
                        ? new Cause(alarm.kind(), source, alarm.subject())
                        : new Cause(
                                source.contains("@") ? "REPLICA" : "NODE",
                                source,
                                (alarm.kind() + " " + alarm.subject()).strip());
        return from(cause, alarm.value(), nowMs, alarm.message(), alarm.subjects());
    }

    private static String withoutName(String kind, String subject) {
        return GENERAL_KINDS.contains(kind) ? subject.replaceFirst("^\\S+ ?", "") : subject;
    }

    public AlarmType type() {
        return AlarmCatalog.named(name);
    }

    public boolean is(String typeName) {
        return name.equals(typeName);
    }

    /** Returns the subject without the alarm's name, such as a topic, a file or a peer. */
    public String item() {
        return withoutName(kind, subject);
    }

    /** Returns the names of the subjects that have one of the given kinds. */
    public List<String> names(Kind... kinds) {
        return subjects.stream()
                .filter(each -> List.of(kinds).contains(each.kind()))
                .map(AlarmSubject::name)
                .toList();
    }

    /** Returns the affected node; empty unless the alarm is about a node or replica. */
    public String node() {
        return names(Kind.NODE).stream().findFirst().orElse("");
    }

    /** Returns the affected broker group, or else the consumer group; empty if there is none. */
    public String group() {
        return names(Kind.BROKER_GROUP, Kind.CONSUMER_GROUP).stream().findFirst().orElse("");
    }

    /**
     * Returns what a user's roles must cover a part of to see this alarm. That is the cluster
     * unless a subject belongs to an application.
     */
    List<Resource> resources() {
        List<Resource> owned =
                subjects.stream().flatMap(each -> AlarmSubjects.resource(each).stream()).toList();
        return owned.isEmpty() ? List.of(Resource.CLUSTER) : owned;
    }

    /** Returns whether the page of a topic, consumer group or JMS destination lists this alarm. */
    boolean belongsTo(Resource owner) {
        return type().concernsApplications() && resources().contains(owner);
    }

    boolean concerns(Predicate<Resource> isPermitted) {
        return resources().stream().anyMatch(isPermitted);
    }

    /** Returns this alarm without the names that a user may not see. It must concern the user. */
    Alarm restrictedTo(Predicate<Resource> isPermitted) {
        List<Resource> all = resources();
        if (all.stream().allMatch(isPermitted)) {
            return this;
        }
        String own = all.stream().filter(isPermitted).findFirst().orElseThrow().name();
        List<AlarmSubject> visible =
                subjects.stream()
                        .filter(each -> AlarmSubjects.resource(each).stream().allMatch(isPermitted))
                        .toList();
        // The sentence attributes the value to the topics that it names.
        long ownValue = visible.stream().mapToLong(AlarmSubject::value).sum();
        return new Alarm(
                name,
                severity,
                kind,
                of,
                ownValue == 0 ? value : ownValue,
                sinceMs,
                own,
                "",
                visible);
    }

    /** Returns whether alarms of consumer groups or destinations may be missing during this one. */
    boolean masksQueues() {
        return type().hides().contains(Scope.QUEUE)
                || (type().scope() == Scope.QUEUE && of.isEmpty());
    }

    /** Describes this occurrence in a sentence. */
    public String message(Locale locale) {
        return fill(type().in(locale).message(), locale, UnaryOperator.identity());
    }

    /**
     * Replaces the placeholders {@code {of}}, {@code {node}}, {@code {group}}, {@code {subject}},
     * {@code {site}}, {@code {topics}}, {@code {reader}}, {@code {value}} and {@code {detail}}.
     * {@code {bytes}}, {@code {seconds}} and {@code {millis}} stand for a value in that unit, which
     * is rounded to larger units.
     *
     * @param escape is applied to each inserted text
     */
    public String fill(String template, UnaryOperator<String> escape) {
        return fill(template, Locale.ENGLISH, escape);
    }

    private String fill(String template, Locale locale, UnaryOperator<String> escape) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(match ->
                        Matcher.quoteReplacement(escape.apply(field(match.group(1), locale))));
    }

    private String field(String placeholder, Locale locale) {
        return switch (placeholder) {
            case "of" -> of;
            case "node" -> node();
            case "group" -> group();
            case "subject", "site" -> AlarmSubjects.withoutGroup(type(), of, item());
            case "value" -> String.format(Locale.ROOT, "%,d", value);
            case "bytes" -> Amounts.bytes(value);
            case "seconds" -> Amounts.duration(Duration.ofSeconds(value), locale);
            case "millis" -> Amounts.duration(Duration.ofMillis(value), locale);
            case "topics" -> listed(names(Kind.TOPIC));
            case "reader" -> listed(names(Kind.CONSUMER_GROUP));
            case "detail" -> detail;
            default -> throw new IllegalArgumentException("Unknown placeholder " + placeholder);
        };
    }

    private static String listed(List<String> names) {
        if (names.size() > NAMED_MAX) {
            return String.join(", ", names.subList(0, NAMED_MAX)) + ", ...";
        }
        return names.isEmpty() ? "-" : String.join(", ", names);
    }

    /** Returns whether this fault keeps a check from observing another alarm. */
    boolean hides(Alarm other) {
        return type().hides().contains(other.type().scope())
                && (node().isEmpty() || other.node().isEmpty() || node().equals(other.node()));
    }

    Description describe() {
        String text =
                detail.isEmpty() || type().en().message().contains("{detail}")
                        ? message(Locale.ENGLISH)
                        : type().en().title() + " on " + of + ": " + detail;
        return new Description(kind, of, subject, value, sinceMs, text);
    }

    Alarm since(long timeMs) {
        return new Alarm(name, severity, kind, of, value, timeMs, subject, detail, subjects);
    }

    Cause cause() {
        return new Cause(kind, of, subject);
    }
}
