package io.waystation.management.alert;

import io.waystation.management.notification.Episode.Description;

/** The English texts of notifications and of their errors. Stateless. */
final class AlarmTexts {
    private static final int QUOTED_CHARS_MAX = 300;

    private AlarmTexts() {}

    /** Returns the start of a server's response as one line, for an error message. */
    static String quote(String response) {
        return response.substring(0, Math.min(response.length(), QUOTED_CHARS_MAX))
                .replaceAll("\\p{Cc}+", " ")
                .strip();
    }

    static Description describe(Alarm alarm) {
        return new Description(
                alarm.kind().name(),
                alarm.of(),
                alarm.subject(),
                alarm.value(),
                alarm.sinceMs(),
                text(alarm));
    }

    private static String text(Alarm alarm) {
        String of = alarm.of();
        return switch (alarm.kind()) {
            case NO_NAME_SERVER -> "no name server is reachable";
            case NO_CONTROLLER -> "the controller has no leader";
            case NO_MASTER -> "broker group " + of + " has no master";
            case NODE_SILENT -> "node " + of + " does not respond";
            case REPLICA_BEHIND ->
                    "replica %s is out of sync or lagging: %d bytes".formatted(of, alarm.value());
            case DISK -> "the disk of node " + of + " is " + alarm.value() + " % full";
            case TOPIC_DELAY -> "consumer group " + of + " is " + alarm.value() + " seconds behind";
            case BACKLOG, TOPIC_BACKLOG ->
                    "consumer group " + of + " has " + alarm.value() + " messages to consume";
            case JMS_BACKLOG -> "JMS " + of + " holds " + alarm.value() + " messages";
            case JMS_AGE ->
                    "the oldest message of JMS " + of + " is " + alarm.value() + " seconds old";
            case JMS_DEAD_LETTERS -> "JMS " + of + " holds " + alarm.value() + " dead letters";
            case JMS_MORE -> alarm.value() + " more JMS alarms are not listed";
            case BACKUP_FAILED -> "the last backup of broker group " + of + " failed";
            case BACKUP_OLD ->
                    alarm.value() == 0
                            ? "broker group " + of + " was never backed up"
                            : "the last backup of broker group %s is %d hours old"
                                    .formatted(of, alarm.value());
            case CERTIFICATE_URGENT, CERTIFICATE_ENDS ->
                    alarm.value() == 0
                            ? "a certificate of node " + of + " has expired or expires today"
                            : "a certificate of node %s expires in %d days"
                                    .formatted(of, alarm.value());
            case PLUGIN ->
                    "plugin %s on node %s: %s".formatted(alarm.subject(), of, alarm.detail());
            case NODE, GROUP_UNAVAILABLE, CLIENT_PORT_UNREACHABLE, DISK_STALLED ->
                    "node " + of + ": " + alarm.detail();
            default -> "replica " + of + ": " + alarm.detail();
        };
    }
}
