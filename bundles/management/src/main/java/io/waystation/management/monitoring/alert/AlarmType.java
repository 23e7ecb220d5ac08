package io.waystation.management.monitoring.alert;

import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * The declaration of an alarm: one entry of the {@link AlarmCatalog}. Immutable. Messages, pages
 * and commands may contain the placeholders of {@link Alarm#fill}. Omitted texts are empty.
 *
 * @param name identifies the alarm in the API, metrics and silences, so it must never change
 * @param owner whose alarm it is, if it is about an application
 * @param level the feature level of the release that adds the alarm; omitted once that is the last
 *     release or an earlier one
 * @param condition when the alarm is raised by default, in Markdown
 * @param page the relative URL of the console page that has the remedy
 * @param button the id of a console button that is offered instead of a page
 * @param command the remedy on the command line
 * @param manual the page and anchor in the manual
 * @param hides the scopes of the alarms that cannot be observed during this one
 * @param causedByRestart whether the alarm is expected of a node that restarts
 * @param repeatedByMaster whether the master goes on reporting the alarm, as a warning, after the
 *     replica in its subject was repaired
 * @param ownKind whether the name is a released value of {@link Alarm#kind}; omit it in new entries
 */
public record AlarmType(
        String name,
        Severity severity,
        Scope scope,
        Owner owner,
        int level,
        String condition,
        Wording en,
        Wording zh,
        String page,
        String button,
        String command,
        String manual,
        List<Scope> hides,
        boolean causedByRestart,
        boolean repeatedByMaster,
        boolean ownKind) {
    public AlarmType {
        // The catalog omits the owner of most alarms.
        owner = Objects.requireNonNullElse(owner, Owner.CLUSTER);
    }

    /** What an alarm's subject names, or its {@link Alarm#of} in the scope {@link Scope#QUEUE}. */
    public enum Owner {
        /** Nothing that belongs to an application. */
        CLUSTER,
        /** Something of an application that no role can own, such as a message property. */
        APPLICATION,
        TOPIC,
        /** A consumer group, which may be followed by {@code @topic}. */
        CONSUMER_GROUP,
        JMS_QUEUE,
        /** A JMS destination, as {@code queue NAME} or {@code topic NAME}. */
        DESTINATION,
        /** The subject only tells alarms apart, and the replica reports what each is about. */
        REPORTED
    }

    /** The importance of an alarm, highest first. */
    public enum Severity {
        /** Service or data is lost, or about to be. */
        CRITICAL,
        /** A fault that needs repair. */
        ERROR,
        /** A condition that needs attention, but not at once. */
        WARNING,
        INFO;

        /** Returns whether an alarm that a node or replica reports fails the cluster check. */
        public boolean isFault() {
            return compareTo(ERROR) <= 0;
        }

        /** Returns the name in lower case, as metrics have it. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What an alarm is about, and so what {@link Alarm#of} names. */
    public enum Scope {
        CLUSTER,
        NODE,
        /** A replica, as {@code group@node}; only the node if no route leads to the replica. */
        REPLICA,
        /** A broker group. */
        GROUP,
        /** A consumer group, {@code group@topic}, or a JMS destination. */
        QUEUE
    }

    /**
     * The texts in one language.
     *
     * @param message a sentence about one occurrence
     * @param remedy what to do, without commands
     */
    public record Wording(String title, String message, String remedy) {}

    /** Returns whether it warns about an application, and says nothing of the cluster's health. */
    public boolean concernsApplications() {
        return owner != Owner.CLUSTER;
    }

    /** Returns the texts in the supported language that is closest to a locale. */
    public Wording in(Locale locale) {
        return locale.getLanguage().equals(Locale.CHINESE.getLanguage()) ? zh : en;
    }

    /** Describes an alarm of a plugin or a later release, which must not pass as harmless. */
    static AlarmType undeclared(String name) {
        String message = "{of}: {detail}";
        return new AlarmType(
                name,
                Severity.ERROR,
                Scope.NODE,
                Owner.CLUSTER,
                0,
                "",
                new Wording(name, message, "Read the node's log."),
                new Wording(name, message, "请查看节点日志。"),
                "log?node={node}",
                "",
                "",
                "reference/alarms.md",
                List.of(),
                false,
                false,
                false);
    }
}
