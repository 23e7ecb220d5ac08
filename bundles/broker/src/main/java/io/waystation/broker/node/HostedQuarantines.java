package io.waystation.broker.node;

import io.waystation.broker.group.RecordMessages;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.replica.QuarantineFolder;
import io.waystation.broker.replica.QuarantinedTail;
import io.waystation.broker.replica.TailRecords;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.replication.GroupQuarantines;
import io.waystation.spi.replication.KeptMessage;
import io.waystation.spi.replication.KeptTail;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Reads the quarantines of this node's groups; these need not be open for it. */
final class HostedQuarantines implements GroupQuarantines {
    private final NodeGroups groups;

    HostedQuarantines(NodeGroups groups) {
        this.groups = groups;
    }

    private Map<GroupName, QuarantineFolder> folders() {
        Map<GroupName, QuarantineFolder> folders = new TreeMap<>();
        for (HostedGroup group : groups.all()) {
            BrokerOptions options = group.options();
            folders.put(
                    options.group(),
                    new QuarantineFolder(
                            options.folder().resolve(QuarantineFolder.NAME),
                            options.replicas().quarantineBytesMax()));
        }
        return folders;
    }

    @Override
    public List<KeptTail> list() {
        List<KeptTail> kept = new ArrayList<>();
        folders()
                .forEach(
                        (group, folder) ->
                                folder.list().forEach(tail -> kept.add(kept(group, tail))));
        return kept;
    }

    private static String id(GroupName group, QuarantinedTail tail) {
        return group + "-" + tail.name();
    }

    private static KeptTail kept(GroupName group, QuarantinedTail tail) {
        TreeSet<String> topics = new TreeSet<>();
        StoredMessage view = new StoredMessage();
        read(
                tail,
                message -> {
                    topics.add(view.wrap(message.message(), 0).topic());
                    return true;
                });
        return new KeptTail(
                id(group, tail),
                group,
                tail.lastTerm(),
                tail.cutBy(),
                tail.firstIndex(),
                tail.lastIndex(),
                tail.messages(),
                List.copyOf(topics),
                keptAtMs(tail),
                tail.bytes());
    }

    private static long keptAtMs(QuarantinedTail tail) {
        try {
            return Files.getLastModifiedTime(tail.file()).toMillis();
        } catch (IOException e) {
            throw unreadable(tail, e);
        }
    }

    @Override
    public boolean read(String id, Predicate<KeptMessage> messages) {
        QuarantinedTail tail = find(id);
        if (tail != null) {
            read(tail, messages);
        }
        return tail != null;
    }

    private static void read(QuarantinedTail tail, Predicate<KeptMessage> messages) {
        try {
            RecordMessages reader = new RecordMessages();
            tail.forEach(
                    frame -> {
                        if (frame.kind() == FrameKind.RECORD) {
                            reader.survey(BatchRecord.of(frame.payload()));
                        }
                        return true;
                    });
            tail.forEach(frame -> wantsMore(reader, frame, messages));
        } catch (IOException e) {
            throw unreadable(tail, e);
        }
    }

    @Override
    public boolean readJms(String id, Predicate<byte[]> envelopes) {
        QuarantinedTail tail = find(id);
        if (tail == null) {
            return false;
        }
        try {
            TailRecords.readJms(tail, envelope -> envelopes.test(envelope.encode()));
            return true;
        } catch (IOException e) {
            throw unreadable(tail, e);
        }
    }

    private static boolean wantsMore(
            RecordMessages reader, LogFrame frame, Predicate<KeptMessage> messages) {
        if (frame.kind() != FrameKind.RECORD) {
            return true;
        }
        return reader.read(frame.term(), BatchRecord.of(frame.payload())).stream()
                .allMatch(messages);
    }

    private static WaystationException unreadable(QuarantinedTail tail, IOException e) {
        return new WaystationException(Category.ERROR, "Cannot read " + tail.file() + ": " + e, e);
    }

    @Override
    public boolean remove(String id) {
        QuarantinedTail tail = find(id);
        try {
            if (tail == null || !Files.deleteIfExists(tail.file())) {
                return false;
            }
            Files.deleteIfExists(TailRecords.contextFile(tail.file()));
            return true;
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "Cannot delete " + tail.file() + ": " + e, e);
        }
    }

    @Override
    public Optional<GroupName> group(String id) {
        return place(id).map(Place::group);
    }

    private @Nullable QuarantinedTail find(String id) {
        return place(id).map(place -> place.folder.find(place.name)).orElse(null);
    }

    /** Where a tail is kept, by which name. */
    private record Place(GroupName group, QuarantineFolder folder, String name) {}

    private Optional<Place> place(String id) {
        return folders().entrySet().stream()
                .filter(each -> id.startsWith(each.getKey() + "-"))
                .map(
                        each ->
                                new Place(
                                        each.getKey(),
                                        each.getValue(),
                                        id.substring(each.getKey().value().length() + 1)))
                .filter(place -> place.folder.has(place.name))
                .findFirst();
    }
}
