package io.waystation.management.monitoring.alert;

import io.waystation.management.Resource;
import io.waystation.management.monitoring.alert.AlarmType.Scope;
import io.waystation.management.monitoring.alert.AlarmType.Severity;
import io.waystation.management.monitoring.metrics.JmsLoad;
import io.waystation.management.monitoring.notification.Episode.Description;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.wire.message.Names;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
 * @param detail the description in English; empty unless a node or a replica raised the alarm
 */
public record Alarm(
        String name,
        Severity severity,
        String kind,
        String of,
        long value,
        long sinceMs,
        String subject,
        String detail) {
    /** The kinds that are no names. */
    public static final List<String> GENERAL_KINDS = List.of("NODE", "REPLICA");

    static final Comparator<Alarm> BY_URGENCY =
            Comparator.comparing(Alarm::severity)
                    .thenComparingInt(alarm -> AlarmCatalog.position(alarm.name));

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    private static final Pattern BACKLOG = Pattern.compile("(\\d+) in topic (\\S+) \\(");

    private static final Pattern OMISSION = Pattern.compile(" and \\d+ smaller backlogs");

    /** The identity of an alarm, which stays the same when its value changes. */
    public record Cause(String kind, String of, String subject) {
        /** Identifies a condition that the console detects, by its name in the catalog. */
        public Cause(String name, String of) {
            this(name, of, "");
        }
    }

    /** Creates an alarm, with the name and severity that follow from its cause. */
    public static Alarm from(Cause cause, long value, long sinceMs, String detail) {
        boolean isGeneral = GENERAL_KINDS.contains(cause.kind);
        AlarmType type =
                AlarmCatalog.named(isGeneral ? cause.subject.split(" ", 2)[0] : cause.kind);
        boolean isRepaired =
                type.repeatedByMaster()
                        && cause.of.contains("@")
                        && !cause.of.endsWith("@" + withoutName(cause.kind, cause.subject));
        return new Alarm(
                type.name(),
                isRepaired ? Severity.WARNING : type.severity(),
                cause.kind,
                cause.of,
                value,
                sinceMs,
                cause.subject,
                detail);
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
        return from(cause, alarm.value(), nowMs, alarm.message());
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

    /** Returns the affected node; empty unless the alarm is about a node or replica. */
    public String node() {
        Scope scope = type().scope();
        return scope == Scope.NODE || scope == Scope.REPLICA
                ? of.substring(of.indexOf('@') + 1)
                : "";
    }

    /** Returns the affected broker group, consumer group or destination; empty if there is none. */
    public String group() {
        if (!of.equals(node())) {
            return of.split("@", 2)[0];
        }
        // A node that reports for its replica starts the subject with the group.
        return type().scope() == Scope.REPLICA ? item().split(" ", 2)[0] : "";
    }

    /** Returns what this alarm is about. A user whose roles cover any of it sees the alarm. */
    List<Resource> resources() {
        return switch (type().owner()) {
            case TOPIC -> List.of(Resource.topic(item()));
            case DESTINATION -> List.of(JmsLoad.resourceOf(item()));
            case READER -> readerAndTopics();
            case APPLICATION, CLUSTER -> List.of(sampledResource());
        };
    }

    private Resource sampledResource() {
        if (type().scope() != Scope.QUEUE || of.isEmpty()) {
            return Resource.CLUSTER;
        }
        // Only the subject of a JMS destination has a space.
        return of.contains(" ") ? JmsLoad.resourceOf(of) : Resource.group(group());
    }

    /** The fields of a replica's alarm are released, so only its text can name the topics. */
    private List<Resource> readerAndTopics() {
        Stream<Resource> reader =
                Stream.of(item())
                        .filter(name -> !name.isEmpty())
                        .map(name ->
                                Names.isDlqTopic(name)
                                        ? Resource.topic(name)
                                        : Resource.group(name));
        Stream<Resource> topics = topics().stream().map(Resource::topic);
        List<Resource> all = Stream.concat(reader, topics).distinct().toList();
        return all.isEmpty() ? List.of(Resource.CLUSTER) : all;
    }

    /** Returns the topics whose unread messages the detail counts. */
    public List<String> topics() {
        return BACKLOG.matcher(detail).results().map(match -> match.group(2)).distinct().toList();
    }

    /** Returns the consumer group of an alarm about unread messages; empty if it names none. */
    public String reader() {
        return Names.isDlqTopic(item())
                ? item().substring(Names.DLQ_PREFIX.length())
                : topics().contains(item()) && !detail.contains("(consumer group " + item() + ")")
                        ? ""
                        : item();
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
        List<MatchResult> backlogs =
                BACKLOG.matcher(detail)
                        .results()
                        .filter(match -> isPermitted.test(Resource.topic(match.group(2))))
                        .toList();
        String ownTopics =
                backlogs.stream()
                        .map(match -> match.group() + "unread)")
                        .collect(Collectors.joining(", "));
        // The sentence attributes the value to the topics that it names.
        long ownValue =
                backlogs.isEmpty()
                        ? value
                        : backlogs.stream()
                                .mapToLong(match -> Long.parseLong(match.group(1)))
                                .sum();
        return new Alarm(name, severity, kind, of, ownValue, sinceMs, own, ownTopics);
    }

    /** Returns whether alarms of consumer groups or destinations may be missing during this one. */
    boolean masksQueues() {
        return type().hides().contains(Scope.QUEUE)
                || (type().scope() == Scope.QUEUE && of.isEmpty());
    }

    /** Describes this occurrence in a sentence. */
    public String message(Locale locale) {
        return fill(type().in(locale).message(), UnaryOperator.identity());
    }

    /**
     * Replaces the placeholders {@code {of}}, {@code {node}}, {@code {group}}, {@code {subject}},
     * {@code {site}}, {@code {topics}}, {@code {reader}}, {@code {value}} and {@code {detail}}.
     *
     * @param escape is applied to each inserted text
     */
    public String fill(String template, UnaryOperator<String> escape) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(match -> Matcher.quoteReplacement(escape.apply(field(match.group(1)))));
    }

    private String field(String placeholder) {
        return switch (placeholder) {
            case "of" -> of;
            case "node" -> node();
            case "group" -> group();
            case "subject", "site" -> itemWithoutGroup();
            case "value" -> String.format(Locale.ROOT, "%,d", value);
            case "topics" ->
                    topics().isEmpty()
                            ? "-"
                            : String.join(", ", topics())
                                    + (OMISSION.matcher(detail).find() ? ", ..." : "");
            case "reader" -> reader().isEmpty() ? "-" : reader();
            case "detail" -> detail;
            default -> throw new IllegalArgumentException("Unknown placeholder " + placeholder);
        };
    }

    /** A node that reports for its replica starts the subject with the group. */
    private String itemWithoutGroup() {
        return type().scope() == Scope.REPLICA && of.equals(node())
                ? item().substring(item().indexOf(' ') + 1)
                : item();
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
        return new Alarm(name, severity, kind, of, value, timeMs, subject, detail);
    }

    Cause cause() {
        return new Cause(kind, of, subject);
    }
}
