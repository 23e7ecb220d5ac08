package io.waystation.raft.storage;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;

import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Converts between SOFAJRaft's log entries and log frames. The payload of a configuration frame is
 * four lines of comma-separated text: the voters, the learners and, during a membership change, the
 * old voters and the old learners.
 */
final class EntryFrames {
    private static final ByteBuffer EMPTY_PAYLOAD = ByteBuffer.allocate(0);
    private static final int LISTS = 4;

    private final RecordCodec codec;

    EntryFrames(RecordCodec codec) {
        this.codec = codec;
    }

    /**
     * Converts an entry to a frame.
     *
     * @param position the current end position of the log
     */
    LogFrame frame(LogEntry entry, long position) {
        long index = entry.getId().getIndex();
        Term term = new Term(entry.getId().getTerm());
        return switch (entry.getType()) {
            case ENTRY_TYPE_NO_OP -> new LogFrame(index, term, FrameKind.NO_OP, EMPTY_PAYLOAD);
            case ENTRY_TYPE_CONFIGURATION ->
                    new LogFrame(index, term, FrameKind.CONFIGURATION, encodeLists(entry));
            case ENTRY_TYPE_DATA -> {
                ByteBuffer record = codec.encode(entry.getData(), position);
                yield record == null
                        ? new LogFrame(index, term, FrameKind.NO_OP, EMPTY_PAYLOAD)
                        : new LogFrame(index, term, FrameKind.RECORD, record);
            }
            case ENTRY_TYPE_UNKNOWN ->
                    throw new WaystationException(
                            Category.ERROR, "Entry " + index + " has an unknown type");
        };
    }

    LogEntry entry(LogFrame frame) {
        LogEntry entry = new LogEntry();
        entry.setId(new LogId(frame.index(), frame.term().value()));
        switch (frame.kind()) {
            case NO_OP -> entry.setType(EntryType.ENTRY_TYPE_NO_OP);
            case CONFIGURATION -> {
                entry.setType(EntryType.ENTRY_TYPE_CONFIGURATION);
                decodeLists(frame.payload(), entry);
            }
            case RECORD -> {
                entry.setType(EntryType.ENTRY_TYPE_DATA);
                entry.setData(codec.decode(frame.payload()));
            }
        }
        return entry;
    }

    private static ByteBuffer encodeLists(LogEntry entry) {
        String text =
                String.join(
                        "\n",
                        list(entry.getPeers()),
                        list(entry.getLearners()),
                        list(entry.getOldPeers()),
                        list(entry.getOldLearners()));
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String list(@Nullable List<PeerId> peers) {
        return peers == null
                ? ""
                : peers.stream().map(PeerId::toString).collect(Collectors.joining(","));
    }

    private static void decodeLists(ByteBuffer payload, LogEntry entry) {
        String text = StandardCharsets.UTF_8.decode(payload.duplicate()).toString();
        String[] lists = text.split("\n", -1);
        if (lists.length != LISTS) {
            throw new WaystationException(
                    Category.FATAL, "Frame " + entry.getId().getIndex() + " has no members");
        }
        entry.setPeers(peers(lists[0]));
        entry.setLearners(peers(lists[1]));
        entry.setOldPeers(peers(lists[2]));
        entry.setOldLearners(peers(lists[3]));
    }

    private static @Nullable List<PeerId> peers(String list) {
        return list.isEmpty()
                ? null
                : Arrays.stream(list.split(",")).map(PeerId::parsePeer).toList();
    }
}
