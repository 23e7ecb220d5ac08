package io.waystation.broker.group.metadata;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.Overlay;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Writes the {@linkplain Deletion deletions} from which topics and consumer groups are undeleted.
 * Confined to the group's executor.
 */
public final class DeletionLog {

    private static final Logger LOG = LoggerFactory.getLogger(DeletionLog.class);

    /** The size limit of one deletion, which is about 250,000 offsets. */
    private static final int LENGTH_MAX = 4 << 20;

    private final GroupView view;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final NodeClock clock;

    public DeletionLog(GroupView view, Overlay overlay, BatchPipeline pipeline, NodeClock clock) {
        this.view = view;
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.clock = clock;
    }

    /** Records a topic that the same batch goes on to delete. */
    void keepTopic(BatchBuilder batch, TopicSettings topic) {
        keep(batch, new Deletion.OfTopic(topic, Map.of()));
    }

    /** Records a consumer group that the same batch goes on to delete. */
    void keepGroup(BatchBuilder batch, String name, boolean deletesOffsets) {
        ConsumerGroupSettings settings = overlay.group(name);
        Map<Long, Long> offsets = new TreeMap<>(deletesOffsets ? view.offsets(name) : Map.of());
        offsets.keySet().removeIf(queue -> !view.isLiveOrUndeletable(queue));
        addQueuesWithoutOffset(name, offsets);
        // A pull consumer can have offsets without having created its group.
        if (settings != null || !offsets.isEmpty()) {
            keep(
                    batch,
                    new Deletion.OfGroup(
                            settings == null ? ConsumerGroupSettings.defaults(name) : settings,
                            offsets,
                            view.requestModes(name)));
        }
    }

    /** A reader also needs the messages of the queues in which it has not committed. */
    private void addQueuesWithoutOffset(String group, Map<Long, Long> offsets) {
        List<TopicSettings> topics =
                offsets.keySet().stream()
                        .flatMap(queue -> Stream.ofNullable(view.topicOf(queue)))
                        .distinct()
                        .toList();
        for (TopicSettings topic : topics) {
            for (int id : view.queues().ids(topic)) {
                offsets.putIfAbsent(topic.queue(id), view.queues().firstUnread(group, topic, id));
            }
        }
    }

    /** Adds or replaces a deletion. */
    public void put(BatchBuilder batch, Deletion deletion) {
        overlay.putDeletion(deletion.id(), deletion, batch.nextPosition());
        deletion.encode(
                batch.beginEntry(
                        EntryKind.DELETION,
                        EntryCodec.VERSION,
                        Deletion.lengthMax(deletion.subject())));
        batch.endEntry();
    }

    /** Makes a deletion final. */
    public void remove(long id) {
        BatchBuilder batch = pipeline.open(Long.BYTES);
        overlay.putDeletion(id, null, batch.nextPosition());
        batch.beginEntry(EntryKind.DELETION, EntryCodec.VERSION, Long.BYTES).putLong(id);
        batch.endEntry();
    }

    public static boolean canKeep(Deletion.Subject subject) {
        return Deletion.lengthMax(subject) <= LENGTH_MAX;
    }

    /** Records a deletion that is made now. */
    public void keep(BatchBuilder batch, Deletion.Subject subject) {
        if (!canKeep(subject)) {
            LOG.warn("Consumer group {} has too many offsets to be undeleted", subject.name());
        } else {
            long id = batch.nextPosition();
            long held =
                    subject.firstOffsets(view.queues()::ids).entrySet().stream()
                            .mapToLong(each -> position(each.getKey(), each.getValue()))
                            .min()
                            .orElse(Long.MAX_VALUE);
            put(batch, new Deletion(id, Deletion.Phase.DELETED, clock.wallMs(), held, subject));
        }
    }

    /** Returns the position of a queue's first message from an offset on. */
    private long position(long queue, long offset) {
        try {
            QueueIndex index = view.queue(queue);
            return index.positionFrom(Math.max(offset, index.minOffset()));
        } catch (WaystationException e) {
            if (e.category() != WaystationException.Category.ERROR) {
                throw e;
            }
            // A damaged queue must not prevent the deletion.
            return Long.MAX_VALUE;
        }
    }
}
