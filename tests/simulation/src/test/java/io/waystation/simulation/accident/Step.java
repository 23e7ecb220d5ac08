package io.waystation.simulation.accident;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** One step of a {@link Scenario}, written as in {@code roll-back n1 0}. */
record Step(Kind kind, List<String> arguments) {
    /** The javadoc of each names its arguments. */
    enum Kind {
        /** MILLISECONDS: waits for a few acknowledgements, at most this long. */
        SEND,
        /** Sends enough to seal a segment. */
        FILL,
        /** Pauses the producers until the next {@link #SEND}. */
        QUIET,
        /** NODE: saves an image of its disk, as a snapshot of a virtual machine does. */
        SNAPSHOT,
        /** NODE. */
        BACK_UP,
        /** NODE MILLISECONDS: its broker starts so much later than its voter. */
        START,
        /** NODE. */
        STOP,
        /** NODE. */
        KILL,
        /** SITE: kills all its nodes at once. */
        POWER_CUT,
        /** NODE. This and the other disk accidents kill the node first. */
        EMPTY,
        /** NODE NUMBER: returns the disk to one of its snapshots. */
        ROLL_BACK,
        /** FROM TO: replaces one node's disk with a copy of another's. */
        COPY,
        /** NODE: copies its data to another file system. */
        MOVE,
        /** NODE FILES HOW NUMBER: see {@link FileDamage}. */
        DAMAGE,
        /** NODE: no fsync completes until the recovery or its next start. */
        STALL,
        /** NODE HOURS: kills it, and sets its clock wrong for the rest of the run. */
        SKEW,
        /** NODE NODE, or SITE SITE. */
        CUT,
        /** SITE NUMBER: restores one of the backups on all its nodes, and leaves them stopped. */
        RESTORE,
        /** SITE. */
        SWITCH_OVER,
        /** SITE: fails over to it if the other site is down. */
        FAIL_OVER,
        /**
         * Checks that an outage is reported, lets the operator recover, and checks for loss. The
         * argument {@code failover} selects that remedy for a blocked mirror.
         */
        RECOVER;

        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        static Kind of(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
        }
    }

    static Step of(Kind kind, Object... arguments) {
        return new Step(kind, Stream.of(arguments).map(Object::toString).toList());
    }

    static Step parse(String text) {
        List<String> words = List.of(text.strip().split(" +", -1));
        return new Step(Kind.of(words.getFirst()), words.subList(1, words.size()));
    }

    String text(int index) {
        return arguments.get(index);
    }

    int number(int index) {
        return Integer.parseInt(text(index));
    }

    @Override
    public String toString() {
        return (kind.word() + " " + String.join(" ", arguments)).strip();
    }
}
