package io.waystation.management.messaging.browse;

import io.waystation.client.GroupCalls;
import io.waystation.client.GroupTopics;
import io.waystation.client.ReceivedMessage;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Requests;
import io.waystation.wire.body.MessageQueue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The dead letters of a consumer group to redeliver or discard. Immutable.
 *
 * @param all whether to select every pending dead letter; the lists must then be empty
 * @param ids message ids, each of which selects the newest dead letter that has it
 * @param positions places in the dead-letter topic, as {@code brokerGroup/queue/offset}
 * @param again whether ids and positions also select dead letters that are already processed
 */
public record DeadLetterSelection(
        boolean all, List<String> ids, List<String> positions, boolean again) {

    /** The maximum number of ids and positions together. */
    public static final int SELECTED_MAX = 1_000;

    public static final DeadLetterSelection ALL =
            new DeadLetterSelection(true, List.of(), List.of(), false);

    private static final Pattern POSITION = Pattern.compile("([^/]+)/(\\d{1,9})/(\\d{1,18})");

    public DeadLetterSelection {
        ids = List.copyOf(ids);
        positions = List.copyOf(positions);
    }

    public static DeadLetterSelection ofIds(List<String> ids) {
        return new DeadLetterSelection(false, ids, List.of(), false);
    }

    public static DeadLetterSelection ofPositions(List<String> positions) {
        return new DeadLetterSelection(false, List.of(), positions, false);
    }

    public DeadLetterSelection withAgain(boolean includesProcessed) {
        return new DeadLetterSelection(all, ids, positions, includesProcessed);
    }

    /**
     * Returns the selected offset ranges, in the order of each queue. Blocks. Fails if a broker
     * group without a master may hold a selected dead letter that was not found; a selection of all
     * omits such a group.
     */
    List<QueueRange> resolve(DeadLetterMarks marks) {
        int selected = ids.size() + positions.size();
        if (all == (selected > 0)) {
            throw Reason.INVALID.because(
                    "DEAD_LETTER_SELECTION",
                    "Select either all pending dead letters, or ids and positions");
        }
        if (selected > SELECTED_MAX) {
            throw Reason.INVALID.because(
                    "TOO_MANY_DEAD_LETTERS",
                    "Select at most {0} dead letters at a time",
                    SELECTED_MAX);
        }
        if (all && again) {
            throw Reason.INVALID.because(
                    "DEAD_LETTERS_ALL_AGAIN",
                    "Select processed dead letters by id or position to redeliver them again");
        }
        if (all) {
            return marks.pending();
        }
        List<MessageQueue> queues = marks.queues();
        List<QueueRange> letters =
                new ArrayList<>(Requests.map(positions, each -> at(marks, queues, each)));
        letters.addAll(Requests.map(ids, id -> newest(marks.cluster(), queues, id)));
        return merge(letters);
    }

    private static QueueRange at(
            DeadLetterMarks marks, List<MessageQueue> queues, String position) {
        Matcher parts = POSITION.matcher(position);
        if (!parts.matches()) {
            throw Reason.INVALID.because(
                    "DEAD_LETTER_POSITION",
                    "A position must have the form BROKER_GROUP/QUEUE/OFFSET, such as g1/0/7");
        }
        long offset = Long.parseLong(parts.group(3));
        return queues.stream()
                .filter(queue -> queue.brokerName().equals(parts.group(1)))
                .filter(queue -> queue.queueId() == Integer.parseInt(parts.group(2)))
                .map(queue -> new QueueRange(queue, offset, offset + 1))
                .filter(letter -> marks.count(List.of(letter)) == 1)
                .findFirst()
                .orElseThrow(() -> {
                    GroupCalls groups = marks.cluster().brokerGroups();
                    if (groups.routes().containsKey(parts.group(1))) {
                        groups.await(List.of(parts.group(1)), GroupTopics::responding).complete();
                    }
                    return missing(position);
                });
    }

    private static QueueRange newest(Cluster cluster, List<MessageQueue> queues, String id) {
        return queues.stream()
                .limit(1)
                .flatMap(any -> cluster.admin().messagesById(any.topic(), id).stream())
                .max(
                        Comparator.comparingLong(ReceivedMessage::storedAtMs)
                                .thenComparingLong(ReceivedMessage::offset))
                .map(letter -> new QueueRange(letter.queue(), letter.offset(), letter.offset() + 1))
                .orElseThrow(() -> {
                    cluster.brokerGroups().confirmAbsent(id);
                    return missing(id);
                });
    }

    private static ManagementException missing(String letter) {
        return Reason.NOT_FOUND.because(
                "NO_DEAD_LETTER", "The group has no dead letter {0}; it may have expired", letter);
    }

    /** Joins equal and adjacent offsets. */
    private static List<QueueRange> merge(List<QueueRange> letters) {
        letters.sort(
                Comparator.comparing((QueueRange letter) -> letter.queue().brokerName())
                        .thenComparingInt(letter -> letter.queue().queueId())
                        .thenComparingLong(QueueRange::from));
        List<QueueRange> ranges = new ArrayList<>();
        for (QueueRange letter : letters) {
            boolean isAdjacent =
                    !ranges.isEmpty()
                            && ranges.getLast().queue().equals(letter.queue())
                            && ranges.getLast().to() >= letter.from();
            ranges.add(isAdjacent ? ranges.removeLast().endingAt(letter.to()) : letter);
        }
        return ranges;
    }

    /** Returns a summary for the audit log. */
    String describe() {
        List<String> letters = Stream.concat(ids.stream(), positions.stream()).toList();
        return all
                ? "all pending dead letters"
                : letters.size()
                        + (again ? " selected, even if processed: " : " selected: ")
                        + String.join(" ", letters);
    }
}
