package io.waystation.broker.group;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * What the rules of retention have let go.
 *
 * @param bytes of the log
 * @param keptFromMs store time of the oldest message that is left, in ms since 1970; -1 when there
 *     is none
 * @param causes not empty
 */
public record Trimmed(long bytes, long keptFromMs, Set<Cause> causes) {

    /** Which rule it was; as text the setting that makes it. */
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

    public Trimmed {
        causes = Collections.unmodifiableSet(EnumSet.copyOf(causes));
    }
}
