package io.waystation.spi.alarm;

import io.waystation.spi.Check;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A condition on one replica that needs an operator's attention. An alarm is identified by its kind
 * and its subject.
 *
 * @param kind the type of alarm, such as {@code DISK_PRESSURE}: up to 64 upper-case letters, digits
 *     and underscores. The console shows an unrecognized kind under a general heading
 * @param subject what the alarm is about, such as a consumer group or a peer. It distinguishes
 *     alarms of one kind, and may be empty
 * @param value a measurement whose unit depends on the kind; 0 if there is none
 * @param message what is wrong and what to do, in English
 * @param subjects what the alarm is about, if {@code subject} cannot say it, the most affected
 *     first. The console uses them only for the kinds that declare them
 */
public record ReplicaAlarm(
        String kind, String subject, long value, String message, List<AlarmSubject> subjects) {
    /** Maximum length of subject and message; longer text is shortened and ends in "...". */
    public static final int TEXT_LENGTH_MAX = 1_000;

    private static final String KEY_PREFIX = "waystation.alarm.";
    private static final Pattern KIND = Pattern.compile("[A-Z][A-Z0-9_]{0,63}");
    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

    /**
     * Validates the alarm. Control characters are replaced with spaces, because the text is used in
     * logs and mail headers.
     */
    public ReplicaAlarm {
        Check.input(KIND.matcher(kind).matches(), "'%s' is not a valid alarm kind", kind);
        subject = printable(subject);
        message = printable(message);
        // Release 1.2.0 sends none.
        subjects = subjects == null ? List.of() : List.copyOf(subjects);
    }

    /** Creates an alarm that has no further subjects. */
    public ReplicaAlarm(String kind, String subject, long value, String message) {
        this(kind, subject, value, message, List.of());
    }

    /** Returns the key of this alarm in a broker's runtime information. */
    public String key() {
        return KEY_PREFIX + kind + "." + subject;
    }

    /** Adds this alarm, without its {@link #subjects}, to a broker's runtime information. */
    public void addTo(Map<String, String> runtime) {
        runtime.put(key(), value + " " + message);
    }

    /** Returns the alarms that {@link #addTo} has added to a broker's runtime information. */
    public static List<ReplicaAlarm> listIn(Map<String, String> runtime) {
        return runtime.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(KEY_PREFIX))
                .map(ReplicaAlarm::parse)
                .toList();
    }

    private static ReplicaAlarm parse(Map.Entry<String, String> entry) {
        String[] key = entry.getKey().substring(KEY_PREFIX.length()).split("\\.", 2);
        String[] text = entry.getValue().split(" ", 2);
        return new ReplicaAlarm(key[0], key[1], Long.parseLong(text[0]), text[1]);
    }

    private static String printable(String text) {
        String line = CONTROL.matcher(text).replaceAll(" ");
        return line.length() <= TEXT_LENGTH_MAX
                ? line
                : line.substring(0, TEXT_LENGTH_MAX - 3) + "...";
    }
}
