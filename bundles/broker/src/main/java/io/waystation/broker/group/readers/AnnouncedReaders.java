package io.waystation.broker.group.readers;

import io.waystation.broker.group.format.Subscription;
import io.waystation.spi.GroupName;
import io.waystation.spi.env.NodeClock;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The readers that the masters of the cluster have recently announced to one node. An announcement
 * expires unless it is repeated; the {@link ReaderLog} keeps what must last. Thread-safe.
 */
public final class AnnouncedReaders {
    /** How often a master repeats all its readers. */
    static final long REPEAT_NS = TimeUnit.MINUTES.toNanos(1);

    /** How long an announcement is valid, which allows for one lost repetition. */
    static final long VALID_NS = 5 * REPEAT_NS / 2;

    private final Map<GroupName, Source> sources = new ConcurrentHashMap<>();
    private final NodeClock clock;

    /** The group's executor reads the revisions without the lock, which a long list holds. */
    private volatile long revision;

    private long prunedNs;

    private record Announcement(TopicReader reader, long receivedNs) {}

    /**
     * The valid announcements of one broker group.
     *
     * @param listRevision the revision of the complete list that they include, or 0 if there is
     *     none
     */
    record Announcements(List<TopicReader> readers, long listRevision) {}

    /** The revisions of a broker group's latest announcement and complete list; 0 for none. */
    record Revisions(long any, long list) {}

    private static final class Source {
        final Map<Subscription, Announcement> announcements = new HashMap<>();
        volatile Revisions revisions = new Revisions(0, 0);
        long listNs;
    }

    public AnnouncedReaders(NodeClock clock) {
        this.clock = clock;
        prunedNs = clock.monotonicNs();
    }

    /**
     * Adds or renews readers of a broker group.
     *
     * @param isComplete whether they replace all its earlier ones
     */
    public synchronized void add(GroupName group, List<TopicReader> readers, boolean isComplete) {
        long nowNs = clock.monotonicNs();
        Source source = sources.computeIfAbsent(group, _ -> new Source());

        if (isComplete) {
            source.announcements.clear();

            source.listNs = nowNs;
        }
        for (TopicReader reader : readers) {
            source.announcements.put(reader.subscription(), new Announcement(reader, nowNs));
        }
        long next = revision + 1;
        source.revisions = new Revisions(next, isComplete ? next : source.revisions.list);
        revision = next;
        if (!isValid(prunedNs, nowNs)) {
            prunedNs = nowNs;
            for (Source each : sources.values()) {
                each.announcements.values().removeIf(old -> !isValid(old.receivedNs, nowNs));
            }
        }
    }

    /** Returns a number that grows with every announcement. */
    long revision() {
        return revision;
    }

    Revisions revisionsOf(GroupName group) {
        return sources.getOrDefault(group, new Source()).revisions;
    }

    synchronized Announcements of(GroupName group) {
        Source source = sources.getOrDefault(group, new Source());
        long nowNs = clock.monotonicNs();
        return new Announcements(
                source.announcements.values().stream()
                        .filter(each -> isValid(each.receivedNs, nowNs))
                        .map(Announcement::reader)
                        .toList(),
                isValid(source.listNs, nowNs) ? source.revisions.list : 0);
    }

    /** Returns the readers of all broker groups but one. */
    synchronized List<TopicReader> outside(GroupName group) {
        return sources.keySet().stream()
                .filter(source -> !source.equals(group))
                .flatMap(source -> of(source).readers.stream())
                .toList();
    }

    private static boolean isValid(long receivedNs, long nowNs) {
        return nowNs - receivedNs < VALID_NS;
    }
}
