package io.waystation.broker.replica;

import io.waystation.broker.group.format.RecordMessages;
import io.waystation.internal.replication.KeptMessage;
import io.waystation.internal.replication.KeptTail;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A truncated log tail in the quarantine.
 *
 * @param retainedIn the directory of the quarantined store that contains the log tail; null if it
 *     belongs to a store that is in use
 */
record TailEntry(String id, GroupName group, Path file, @Nullable Path retainedIn)
        implements QuarantineEntry {

    @Override
    public boolean isDispensable() {
        return Files.exists(QuarantineDirectory.unacknowledgedMarker(file));
    }

    @Override
    public KeptTail describe(long deadlineNs) {
        long keptAtMs = file.toFile().lastModified();
        try {
            QuarantinedTail tail = QuarantinedTail.read(file);
            Set<String> topics = new TreeSet<>();
            StoredMessage view = new StoredMessage();
            read(
                    tail,
                    message -> {
                        topics.add(view.wrap(message.message(), 0).topic());
                        return true;
                    });
            return new KeptTail(
                    id,
                    group,
                    tail.lastTerm(),
                    tail.cutBy(),
                    tail.firstIndex(),
                    tail.lastIndex(),
                    tail.messages(),
                    List.copyOf(topics),
                    keptAtMs,
                    tail.bytes(),
                    KeptTail.TRUNCATED,
                    isDispensable() ? "never acknowledged" : "");
        } catch (IOException | WaystationException e) {
            return new KeptTail(
                    id,
                    group,
                    Term.NONE,
                    Term.NONE,
                    0,
                    0,
                    KeptTail.UNKNOWN,
                    List.of(),
                    keptAtMs,
                    file.toFile().length(),
                    KeptTail.TRUNCATED,
                    "unreadable: " + e.getMessage());
        }
    }

    @Override
    public void read(long from, Predicate<KeptMessage> messages) throws IOException {
        long[] number = {0};
        read(QuarantinedTail.read(file), message -> number[0]++ < from || messages.test(message));
    }

    private static void read(QuarantinedTail tail, Predicate<KeptMessage> messages)
            throws IOException {
        RecordMessages reader = new RecordMessages();
        tail.forEach(frame -> {
            if (frame.kind() == FrameKind.RECORD) {
                reader.survey(BatchRecord.of(frame.payload()));
            }
            return true;
        });
        tail.forEach(frame ->
                frame.kind() != FrameKind.RECORD
                        || reader.read(frame.term(), BatchRecord.of(frame.payload())).stream()
                                .allMatch(messages));
    }

    @Override
    public void readJms(Predicate<JmsFields> envelopes) throws IOException {
        TailRecords.readJms(QuarantinedTail.read(file), envelopes);
    }

    @Override
    public void remove() throws IOException {
        Files.deleteIfExists(QuarantineDirectory.unacknowledgedMarker(file));
        Files.deleteIfExists(file);
        Files.deleteIfExists(TailRecords.contextFile(file));
        if (retainedIn != null) {
            RetainedStores.prune(retainedIn);
        }
    }
}
