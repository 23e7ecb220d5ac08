package io.waystation.broker.group.readers;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.ReadersEntry;
import io.waystation.broker.group.format.Subscription;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.ReaderState;
import io.waystation.spi.GroupName;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Stores the announcements of the other broker groups in the log. A reader stays until a complete
 * list of its broker group lacks it, or that group is removed. An instance serves one mastership,
 * on the group's executor.
 */
final class ReaderLog {
    /** A list that does not fit is no answer, so new topics stay held. */
    private static final int READERS_MAX = 1_000_000;

    /** The next tick continues. */
    private static final int CHANGES_PER_ENTRY_MAX = 1_000;

    private final GroupState state;
    private final ReaderState stored;
    private final BatchPipeline pipeline;
    private final AnnouncedReaders announced;
    private final Map<GroupName, Peer> peers = new HashMap<>();
    private final long startRevision;

    /** The announcements and the topics that the previous update saw. */
    private long lastRevision;

    private int lastTopic;

    private static final class Peer {
        /** The last topic that preceded its latest list, or that preceded the group itself. */
        int answeredTopic;

        long storedRevision = -1;
        boolean isWriting;

        Peer(int answeredTopic) {
            this.answeredTopic = answeredTopic;
        }
    }

    /** What the log is to hold for a broker group. */
    private record Target(
            Set<Subscription> readers, boolean isComplete, int answeredTopic, long revision) {
        static final Target FORGOTTEN = new Target(Set.of(), true, ReadersEntry.FORGOTTEN, -1);
    }

    /**
     * Creates the log of a mastership.
     *
     * @param lastTopic the topics up to this number do not wait for a group that the log lacks
     */
    ReaderLog(GroupState state, BatchPipeline pipeline, AnnouncedReaders announced, int lastTopic) {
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
        all.addAll(stored.answeredTopics().keySet());
        peers.keySet().retainAll(all);
        for (GroupName group : all) {
            int answered = stored.answeredTopics().getOrDefault(group, lastTopic);
            update(group, peers.computeIfAbsent(group, _ -> new Peer(answered)), others);
        }
        lastRevision = revision;
        lastTopic = state.lastTopicNumber();
    }

    private void update(GroupName group, Peer peer, Set<GroupName> others) {
        AnnouncedReaders.Revisions latest = announced.revisionsOf(group);
        if (latest.list() > lastRevision) {
            peer.answeredTopic = lastTopic;
        }
        if (peer.isWriting) {
            return;
        }
        if (!others.contains(group)) {
            write(group, peer, Target.FORGOTTEN);
        } else if (latest.any() != peer.storedRevision) {
            write(group, peer, target(group, peer, latest.any()));
        }
    }

    private Target target(GroupName group, Peer peer, long revision) {
        AnnouncedReaders.News news = announced.of(group);
        // The previous master may have stored a newer list than this node had then.
        boolean isComplete = news.listRevision() > startRevision;
        Set<Subscription> readers =
                news.readers().stream()
                        .map(TopicReader::subscription)
                        .filter(reader -> Names.isLegalGroup(reader.consumerGroup()))
                        .collect(Collectors.toSet());
        int answered = isComplete ? peer.answeredTopic : storedAnswer(group, peer);
        return new Target(readers, isComplete, answered, revision);
    }

    private int storedAnswer(GroupName group, Peer peer) {
        return stored.answeredTopics().getOrDefault(group, peer.answeredTopic);
    }

    private void write(GroupName group, Peer peer, Target target) {
        Set<Subscription> known = stored.of(group).collect(Collectors.toSet());
        List<Subscription> missing = without(target.readers, known);
        List<Subscription> stale = target.isComplete ? without(known, target.readers) : List.of();
        List<Subscription> withdrawn = first(stale, CHANGES_PER_ENTRY_MAX);
        int room = Math.clamp(READERS_MAX - stored.count(), 0, CHANGES_PER_ENTRY_MAX);
        List<Subscription> added = first(missing, room);
        boolean isLast = added.size() == missing.size() && withdrawn.size() == stale.size();
        int answered = isLast ? target.answeredTopic : storedAnswer(group, peer);
        if (added.isEmpty()
                && withdrawn.isEmpty()
                && Integer.valueOf(answered).equals(stored.answeredTopics().get(group))) {
            peer.storedRevision = target.revision;
            return;
        }
        ReadersEntry entry = new ReadersEntry(group, answered, added, withdrawn);
        BatchBuilder batch = pipeline.open(entry.length());
        entry.encode(batch.beginEntry(EntryKind.READERS, EntryCodec.VERSION, entry.length()));
        batch.endEntry();
        peer.isWriting = true;
        pipeline.complete(new Written(peer, isLast ? target.revision : -1));
    }

    private static List<Subscription> without(Set<Subscription> all, Set<Subscription> others) {
        return all.stream().filter(reader -> !others.contains(reader)).toList();
    }

    private static List<Subscription> first(List<Subscription> all, int countMax) {
        return all.subList(0, Math.min(countMax, all.size()));
    }

    private record Written(Peer peer, long revision) implements Completion {
        @Override
        public void committed() {
            peer.isWriting = false;
            peer.storedRevision = revision;
        }

        @Override
        public void refused(Refusal refusal) {
            peer.isWriting = false;
        }
    }
}
