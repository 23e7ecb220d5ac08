package io.waystation.broker.group.retention;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * A summary of what retention has deleted.
 *
 * @param bytes the number of log bytes deleted
 * @param keptFromMs the store time of the oldest remaining message in milliseconds since 1970, or
 *     -1 if none remains
 * @param causes the rules that caused the deletion; not empty
 */
public record TrimSummary(long bytes, long keptFromMs, Set<Cause> causes) {

    /**
     * The reason why the log was trimmed. Its string form names the responsible setting, or the
     * operator.
     */
    public enum Cause {
        AGE("broker.retention.hours"),
        SIZE("broker.retention.bytes"),
        DISK("broker.retention.diskPercent"),
        OPERATOR("an operator's request");

        private final String setting;

        Cause(String setting) {
            this.setting = setting;
        }

        @Override
        public String toString() {
            return setting;
        }
    }

    public TrimSummary {
        causes = Collections.unmodifiableSet(EnumSet.copyOf(causes));
    }
}
