package io.waystation.broker.replica;

import io.waystation.broker.jms.session.TailMessages;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads the records of a quarantined log tail by log position, including those of its
 * <em>context</em>. A JMS message that was committed in the tail can have parts in earlier records,
 * which retention may delete from the log. The context is a copy of those records, stored in a
 * second file in the same format. Not thread-safe.
 */
public final class TailRecords implements LongFunction<@Nullable BatchRecord> {
    private final NavigableMap<Long, Location> index = new TreeMap<>();

    private record Location(Path file, long offset, long endPosition) {}

    private TailRecords(QuarantinedTail tail) throws IOException {
        add(tail.file(), record -> record.contains(EntryKind.JMS_PAYLOAD));
        Path context = contextFile(tail.file());
        if (Files.exists(context)) {
            add(context, _ -> true);
        }
    }

    /**
     * Reads the JMS messages in a quarantined log tail, as {@link
     * io.waystation.internal.replication.GroupQuarantines#readJms} specifies.
     *
     * @param envelopes receives each message's envelope, and returns false to stop reading
     */
    public static void readJms(QuarantinedTail tail, Predicate<JmsFields> envelopes)
            throws IOException {
        readJms(
                tail::forEach,
                new TailMessages(new TailRecords(tail), PurgedSends.ofTail(tail::forEach)),
                envelopes);
    }

    /**
     * A source of log frames, which passes them to a visitor in order until the visitor returns
     * false.
     */
    @FunctionalInterface
    interface Frames {
        void forEach(Predicate<LogFrame> visitor) throws IOException;
    }

    /** Reads the JMS messages in a source of frames. */
    static void readJms(Frames frames, TailMessages messages, Predicate<JmsFields> envelopes)
            throws IOException {

        boolean[] wantsMore = {true};
        try {
            frames.forEach(frame -> {
                wantsMore[0] =
                        frame.kind() != FrameKind.RECORD
                                || messages.next(BatchRecord.of(frame.payload())).stream()
                                        .map(messages::read)
                                        .allMatch(envelopes);
                return wantsMore[0];
            });
            for (TailMessages.Send send : messages.uncommitted()) {
                wantsMore[0] =
                        wantsMore[0]
                                && envelopes.test(
                                        messages.read(send).with(JmsField.TRANSACTION, 0L));
            }
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Returns the path of a quarantined log tail's context file, which holds the earlier records
     * with parts of its JMS messages. Most log tails have no context file.
     */
    public static Path contextFile(Path tail) {
        return tail.resolveSibling(tail.getFileName() + ".context");
    }

    /**
     * Returns the earlier log frames that hold parts of the JMS messages in a log tail that is
     * being truncated.
     */
    static Iterable<LogFrame> context(MessageLog log, Iterable<LogFrame> tail) {
        SortedSet<Long> needed = new TreeSet<>();
        TailMessages messages =
                new TailMessages(position -> {
                    long index = log.indexOf(position);
                    needed.add(index);
                    LogFrame frame = index < 0 ? null : log.read(index);
                    return frame == null ? null : BatchRecord.of(frame.payload());
                });
        long start = Long.MAX_VALUE;
        for (LogFrame frame : tail) {
            if (frame.kind() == FrameKind.RECORD) {
                BatchRecord record = BatchRecord.of(frame.payload());
                start = Math.min(start, record.position());
                for (TailMessages.Send send : messages.next(record)) {
                    send.positionsBefore(start)
                            .forEach(position -> needed.add(log.indexOf(position)));
                }
            }
        }
        return () ->
                needed.tailSet(0L).stream()
                        .flatMap(index -> Stream.ofNullable(log.read(index)))
                        .iterator();
    }

    private void add(Path file, Predicate<BatchRecord> isNeeded) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            channel.position(QuarantinedTail.HEADER_LENGTH);
            for (long offset = channel.position();
                    offset < channel.size();
                    offset = channel.position()) {
                LogFrame frame = QuarantinedTail.readFrame(file, channel);
                BatchRecord record =
                        frame.kind() == FrameKind.RECORD ? BatchRecord.of(frame.payload()) : null;
                if (record != null && isNeeded.test(record)) {
                    index.put(record.position(), new Location(file, offset, record.endPosition()));
                }
            }
        }
    }

    @Override
    public @Nullable BatchRecord apply(long position) {
        Map.Entry<Long, Location> found = index.floorEntry(position);
        if (found == null || position >= found.getValue().endPosition) {
            return null;
        }
        Location location = found.getValue();
        try (FileChannel channel = FileChannel.open(location.file)) {
            return BatchRecord.of(
                    QuarantinedTail.readFrame(location.file, channel.position(location.offset))
                            .payload());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
