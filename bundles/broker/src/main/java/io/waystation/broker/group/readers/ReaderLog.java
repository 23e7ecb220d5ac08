package io.waystation.broker.group.readers;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.ReadersEntry;
import io.waystation.broker.group.format.Subscription;
import io.waystation.broker.group.metadata.StateLimits;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.ReaderState;
import io.waystation.spi.GroupName;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores the announcements of the other broker groups in the log. A reader stays until a complete
 * list of its broker group lacks it, or that group is removed. An instance serves one mastership,
 * on the group's executor. Lists are compared in the background, and nothing is written for their
 * group meanwhile.
 */
final class ReaderLog {
    /** The next tick continues. */
    private static final int CHANGES_PER_ENTRY_MAX = 1_000;

    private final GroupState state;
    private final ReaderState stored;
    private final BatchPipeline pipeline;
    private final AnnouncedReaders announced;
    private final Supplier<BackgroundJob> jobs;
    private final Map<GroupName, Peer> peers = new HashMap<>();
    private final long startRevision;

    /** The announcements and the topics that the previous update saw. */
    private long lastRevision;

    private int lastTopic;

    private static final class Peer {
        final BackgroundJob comparison;

        /** The last topic that preceded its latest list, or that preceded the group itself. */
        int listedTopic;

        long comparedRevision = -1;
        @Nullable Changes changes;
        boolean isWriting;

        Peer(int listedTopic, BackgroundJob comparison) {
            this.comparison = comparison;
            this.listedTopic = listedTopic;
        }
    }

    /** What is still to be written for a broker group. */
    private record Changes(
            Queue<Subscription> missing, Queue<Subscription> stale, int listedTopic) {}

    /**
     * Creates the log of a mastership.
     *
     * @param lastTopic the topics up to this number do not wait for a group that the log lacks
     */
    ReaderLog(
            GroupState state,
            BatchPipeline pipeline,
            AnnouncedReaders announced,
            int lastTopic,
            Supplier<BackgroundJob> jobs) {
        this.jobs = jobs;
        this.state = state;
        this.stored = state.readers();
        this.pipeline = pipeline;
        this.announced = announced;
        this.lastTopic = lastTopic;
        startRevision = announced.revision();
        lastRevision = startRevision;
    }

    /** Writes what has changed since the last call, given the other groups of the topology. */
    void update(Set<GroupName> others) {
        long revision = announced.revision();
        Set<GroupName> all = new HashSet<>(others);
        all.addAll(stored.listedTopics().keySet());
        peers.forEach((group, peer) -> {
            if (!all.contains(group)) {
                peer.comparison.cancel();
            }
        });
        peers.keySet().retainAll(all);
        for (GroupName group : all) {
            int listed = stored.listedTopics().getOrDefault(group, lastTopic);
            update(
                    group,
                    peers.computeIfAbsent(group, _ -> new Peer(listed, jobs.get())),
                    others.contains(group));
        }
        lastRevision = revision;
        lastTopic = state.lastTopicNumber();
    }

    private void update(GroupName group, Peer peer, boolean isInTopology) {
        AnnouncedReaders.Revisions latest = announced.revisionsOf(group);
        if (latest.list() > lastRevision) {
            peer.listedTopic = lastTopic;
        }
        if (peer.isWriting || peer.comparison.isRunning()) {
            return;
        }
        if (!isInTopology
                && (peer.changes == null || peer.changes.listedTopic != ReadersEntry.FORGOTTEN)) {
            startComparison(
                    group, peer, -1, () -> compare(group, Set.of(), true, ReadersEntry.FORGOTTEN));
        } else if (isInTopology && latest.any() != peer.comparedRevision) {
            int listed = peer.listedTopic;
            int listedBefore = storedListedTopic(group, peer);
            startComparison(
                    group, peer, latest.any(), () -> changesOf(group, listed, listedBefore));
        } else if (peer.changes != null) {
            write(group, peer, peer.changes);
        }
    }

    /** Ends the mastership. */
    void close() {
        peers.values().forEach(peer -> peer.comparison.cancel());
    }

    private void startComparison(
            GroupName group, Peer peer, long revision, Supplier<Changes> comparison) {
        peer.comparison.start(
                comparison,
                changes -> {
                    peer.changes = changes;
                    peer.comparedRevision = revision;
                    write(group, peer, changes);
                });
    }

    private Changes changesOf(GroupName group, int listedTopic, int storedListedTopic) {
        AnnouncedReaders.Announcements valid = announced.of(group);
        // The previous master may have stored a newer list than this node had then.
        boolean isComplete = valid.listRevision() > startRevision;
        Set<Subscription> readers =
                valid.readers().stream()
                        .map(TopicReader::subscription)
                        .filter(reader -> Names.isLegalGroup(reader.consumerGroup()))
                        .collect(Collectors.toSet());
        return compare(group, readers, isComplete, isComplete ? listedTopic : storedListedTopic);
    }

    private Changes compare(
            GroupName group, Set<Subscription> readers, boolean isComplete, int listedTopic) {
        Set<Subscription> known = stored.of(group).collect(Collectors.toSet());
        return new Changes(
                without(readers, known),
                without(isComplete ? known : Set.of(), readers),
                listedTopic);
    }

    private int storedListedTopic(GroupName group, Peer peer) {
        return stored.listedTopics().getOrDefault(group, peer.listedTopic);
    }

    /** A list counts only once all of it is stored, so new topics stay held at the limit. */
    private void write(GroupName group, Peer peer, Changes changes) {
        int room = Math.clamp(StateLimits.READERS_MAX - stored.count(), 0, CHANGES_PER_ENTRY_MAX);
        List<Subscription> added = take(changes.missing, room);
        List<Subscription> withdrawn = take(changes.stale, CHANGES_PER_ENTRY_MAX);
        boolean isLast = changes.missing.isEmpty() && changes.stale.isEmpty();
        int listed = isLast ? changes.listedTopic : storedListedTopic(group, peer);
        if (isLast) {
            peer.changes = null;
        }
        if (added.isEmpty()
                && withdrawn.isEmpty()
                && Integer.valueOf(listed).equals(stored.listedTopics().get(group))) {
            return;
        }
        ReadersEntry entry = new ReadersEntry(group, listed, added, withdrawn);
        BatchBuilder batch = pipeline.open(entry.length());
        entry.encode(batch.beginEntry(EntryKind.READERS, EntryCodec.VERSION, entry.length()));
        batch.endEntry();
        peer.isWriting = true;
        pipeline.complete(new Written(peer));
    }

    private static Queue<Subscription> without(Set<Subscription> all, Set<Subscription> others) {
        return all.stream()
                .filter(reader -> !others.contains(reader))
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    private static List<Subscription> take(Queue<Subscription> all, int countMax) {
        return Stream.generate(all::remove).limit(Math.min(countMax, all.size())).toList();
    }

    private record Written(Peer peer) implements Completion {
        @Override
        public void committed() {
            peer.isWriting = false;
        }

        @Override
        public void refused(Refusal refusal) {
            peer.isWriting = false;
            peer.changes = null;
            peer.comparedRevision = -1;
        }
    }
}
