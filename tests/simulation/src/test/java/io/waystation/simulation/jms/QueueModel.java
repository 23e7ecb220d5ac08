package io.waystation.simulation.jms;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What a queue or subscription must contain, without any notion of rows. */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class QueueModel {
    /** One subscription's copy of a message. */
    static final class Copy {
        final Sent sent;
        int failures;

        /** The consumer or XA branch that holds the copy; null while it is available. */
        Object holder;

        Copy(Sent sent) {
            this.sent = sent;
        }

        @Override
        public String toString() {
            return sent.number + " delivery " + (failures + 1);
        }
    }

    /** A message. A group or an expiration of 0 stands for none. */
    record Sent(int number, int priority, int group, String correlationId, long expiresAtMs) {}

    /** A selector, and what it means. */
    record Filter(String selector, Predicate<Sent> accepts) {
        static final Filter ALL = new Filter("", _ -> true);
    }

    private final NavigableSet<Copy> copies =
            new TreeSet<>(
                    Comparator.<Copy>comparingInt(copy -> -copy.sent.priority)
                            .thenComparingInt(copy -> copy.sent.number));

    void add(Sent sent) {
        copies.add(new Copy(sent));
    }

    void remove(List<Copy> removed) {
        removed.forEach(copies::remove);
    }

    void fail(List<Copy> failed) {
        for (Copy copy : failed) {
            copy.holder = null;
            copy.failures++;
        }
    }

    void expire(long nowMs) {
        copies.removeIf(copy ->
                copy.holder == null
                        && copy.sent.expiresAtMs != 0
                        && copy.sent.expiresAtMs <= nowMs);
    }

    Stream<Copy> all() {
        return copies.stream();
    }

    List<Copy> available(Filter filter) {
        return all().filter(copy -> copy.holder == null && filter.accepts.test(copy.sent)).toList();
    }

    /** Returns what a consumer may receive, which excludes the groups that others hold. */
    List<Copy> receivable(Object consumer, Filter filter) {
        List<Integer> bound =
                all().filter(copy -> copy.holder != null && copy.holder != consumer)
                        .map(copy -> copy.sent.group)
                        .distinct()
                        .toList();
        List<Copy> receivable = new ArrayList<>(available(filter));
        receivable.removeIf(copy -> copy.sent.group != 0 && bound.contains(copy.sent.group));
        return receivable;
    }
}
