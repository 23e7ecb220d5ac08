package io.waystation.broker.node;

import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.Subscription;
import io.waystation.broker.group.readers.AnnouncedReaders;
import io.waystation.broker.group.readers.Peers;
import io.waystation.broker.group.readers.ReaderSync;
import io.waystation.broker.group.readers.TopicReader;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Carries the {@linkplain ReaderSync announcements of readers} between the broker groups of all
 * nodes. The channel is open while this node hosts a group. Thread-safe.
 *
 * <pre>
 * int8  kind: 1 = some readers, 2 = a part of all, and 3 = a question
 * text  the broker group that announces or is asked (int16 length, then UTF-8)
 * int32 with kind 2, the number of readers in all parts
 * int32 with kind 2, the number of readers in the earlier parts
 * for each reader: text topic, text consumer group, int8 whether it is settled
 * </pre>
 */
public final class ReaderExchange {
    private static final Logger LOG = LoggerFactory.getLogger(ReaderExchange.class);
    private static final byte SOME = 1;
    private static final byte PART_OF_ALL = 2;
    private static final byte REQUEST = 3;
    private static final int READERS_PER_MESSAGE_MAX = 2_000;

    private final NodeTransport transport;
    private final AnnouncedReaders announced;
    private final Map<GroupName, ReaderSync> groups = new ConcurrentHashMap<>();
    private volatile @Nullable NodeChannel channel;

    public ReaderExchange(NodeTransport transport, NodeClock clock) {
        this.transport = transport;
        announced = new AnnouncedReaders(clock);
    }

    synchronized void add(
            GroupName group,
            ReaderSync sync,
            Supplier<List<GroupName>> all,
            SerialExecutor background) {
        groups.put(group, sync);
        if (channel == null) {
            channel = transport.open("topic-readers", new Listener());
        }
        sync.connect(announced, new GroupPeers(group, all, background));
    }

    synchronized void remove(GroupName group, ReaderSync sync) {
        NodeChannel open = channel;
        if (groups.remove(group, sync) && groups.isEmpty() && open != null) {
            channel = null;
            open.close();
        }
    }

    /** Sends to every other node. What does not fit into a send buffer is lost. */
    private void send(Supplier<List<ByteBuffer>> messages) {
        NodeChannel open = channel;
        if (open == null) {
            return;
        }
        List<NodeId> peers =
                transport.nodes().stream()
                        .filter(node -> !node.equals(transport.self()) && open.isConnected(node))
                        .toList();
        if (!peers.isEmpty()) {
            for (ByteBuffer message : messages.get()) {
                peers.forEach(peer -> open.send(peer, message.duplicate()));
            }
        }
    }

    private void listRequested(GroupName group) {
        ReaderSync sync = groups.get(group);
        if (sync != null) {
            sync.repeat();
        }
    }

    private static List<ByteBuffer> encode(byte kind, GroupName group, List<TopicReader> readers) {
        List<ByteBuffer> messages = new ArrayList<>();
        for (int from = 0; from == 0 || from < readers.size(); from += READERS_PER_MESSAGE_MAX) {
            List<TopicReader> part =
                    readers.subList(from, Math.min(readers.size(), from + READERS_PER_MESSAGE_MAX));
            int length = part.stream().mapToInt(each -> each.subscription().length() + 1).sum();
            ByteBuffer out =
                    ByteBuffer.allocate(
                            1 + EntryCodec.textLength(group.value()) + 2 * Integer.BYTES + length);
            EntryCodec.putText(out.put(kind), group.value());
            if (kind == PART_OF_ALL) {
                out.putInt(readers.size()).putInt(from);
            }
            for (TopicReader reader : part) {
                reader.subscription().encode(out);
                out.put((byte) (reader.isSettled() ? 1 : 0));
            }
            messages.add(out.flip());
        }
        return messages;
    }

    private static List<TopicReader> decode(ByteBuffer in) {
        List<TopicReader> readers = new ArrayList<>();
        while (in.hasRemaining()) {
            readers.add(new TopicReader(Subscription.decode(in), in.get() != 0));
        }
        return readers;
    }

    private final class GroupPeers implements Peers {
        private final GroupName group;
        private final Supplier<List<GroupName>> all;
        private final SerialExecutor background;

        GroupPeers(GroupName group, Supplier<List<GroupName>> all, SerialExecutor background) {
            this.group = group;
            this.all = all;
            this.background = background;
        }

        @Override
        public boolean runInBackground(Runnable task) {
            return background.execute(task);
        }

        @Override
        public List<GroupName> groups() {
            return all.get();
        }

        @Override
        public void announce(List<TopicReader> readers, boolean isComplete) {
            if (isComplete || !readers.isEmpty()) {
                announced.add(group, readers, isComplete);
                send(() -> encode(isComplete ? PART_OF_ALL : SOME, group, readers));
            }
        }

        @Override
        public void requestList(GroupName other) {
            listRequested(other);
            send(() -> encode(REQUEST, other, List.of()));
        }
    }

    private final class Listener implements ChannelListener {
        /** The parts that have arrived of the list that each node is sending for a group. */
        private final Map<Origin, List<TopicReader>> lists = new ConcurrentHashMap<>();

        private record Origin(NodeId node, GroupName group) {}

        @Override
        public void received(NodeId from, ByteBuffer message) {
            ByteBuffer in = message.duplicate();
            try {
                byte kind = in.get();
                GroupName group = new GroupName(EntryCodec.text(in));
                switch (kind) {
                    case SOME -> announced.add(group, decode(in), false);
                    case PART_OF_ALL ->
                            addPart(new Origin(from, group), in.getInt(), in.getInt(), decode(in));
                    case REQUEST -> listRequested(group);
                    default -> throw new IllegalArgumentException("unknown kind " + kind);
                }
            } catch (BufferUnderflowException | IllegalArgumentException | WaystationException e) {
                LOG.warn(
                        "Ignoring an invalid list of readers from node {}: {}", from, e.toString());
            }
        }

        /** A list of which a part was lost adds readers, but withdraws none and is no answer. */
        private void addPart(Origin origin, int total, int earlier, List<TopicReader> part) {
            List<TopicReader> previous = lists.remove(origin);
            List<TopicReader> list =
                    earlier == 0 || previous == null ? new ArrayList<>() : previous;
            boolean isUnbroken = list.size() == earlier;
            list.addAll(part);
            boolean isComplete = isUnbroken && list.size() == total;
            announced.add(origin.group, isComplete ? list : part, isComplete);
            if (isUnbroken && list.size() < total) {
                lists.put(origin, list);
            }
        }

        @Override
        public void connected(NodeId peer) {
            groups.values().forEach(ReaderSync::repeat);
        }

        @Override
        public void disconnected(NodeId peer) {
            // Its announcements stay valid until they expire.
            lists.keySet().removeIf(origin -> origin.node.equals(peer));
        }
    }
}
