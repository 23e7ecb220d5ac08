package io.waystation.bridge.transfer;

import io.waystation.bridge.home.StateRecord;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Routes replies from the remote broker to requesters in Waystation. Thread-safe.
 *
 * <p>Replies arrive in a few durable queues, the <em>slots</em>, because a temporary queue would
 * end with the bridge's connection. A reply is matched by its correlation id. For replies without
 * one, each requester has a slot to itself while there are enough.
 */
final class OpenRequests {
    static final String TYPE = "request";
    static final int SLOTS = 8;
    static final int OPEN_MAX = 10_000;

    /**
     * Answered requests stay in memory for further replies, such as those of a topic's subscribers.
     */
    private static final int ANSWERED_MAX = 1_000;

    /**
     * A message with a reply destination that was sent to the remote broker.
     *
     * @param id the id of its state record
     * @param remoteId the message id that the remote broker assigned
     * @param correlationId empty if it has none
     */
    record Request(
            String id,
            int slot,
            String remoteId,
            String localId,
            String correlationId,
            JmsAddress replyTo) {
        static Request of(StateRecord stored) {
            List<String> values = stored.values();
            return new Request(
                    stored.id(),
                    Integer.parseInt(values.get(0)),
                    values.get(1),
                    values.get(2),
                    values.get(3),
                    new JmsAddress(JmsAddress.Kind.valueOf(values.get(4)), values.get(5)));
        }
    }

    private final Consumer<String> deleteRecord;

    /** By remote id, oldest first. */
    private final SequencedMap<String, Request> open = new LinkedHashMap<>();

    private final SequencedMap<String, Request> answered = new LinkedHashMap<>();

    /** For each slot, the number of open requests of each requester. */
    private final List<Map<JmsAddress, Integer>> requesters =
            Stream.<Map<JmsAddress, Integer>>generate(HashMap::new).limit(SLOTS).toList();

    /** The slots with their latest requesters, least recently used first. */
    private final SequencedMap<Integer, JmsAddress> latest = new LinkedHashMap<>();

    OpenRequests(Consumer<String> deleteRecord) {
        this.deleteRecord = deleteRecord;
    }

    static StateRecord recordOf(int slot, String remoteId, JmsFields envelope) {
        JmsAddress replyTo = envelope.get(JmsField.REPLY_TO);
        return StateRecord.of(
                TYPE,
                List.of(
                        Integer.toString(slot),
                        remoteId,
                        envelope.get(JmsField.MESSAGE_ID, ""),
                        envelope.get(JmsField.CORRELATION_ID, ""),
                        replyTo.kind().name(),
                        replyTo.name()));
    }

    /**
     * Returns the requester's slot, or else an unused one, or else the one with the fewest
     * requesters.
     */
    synchronized int slotFor(JmsAddress replyTo) {
        int slot =
                IntStream.range(0, SLOTS)
                        .boxed()
                        .filter(each ->
                                replyTo.equals(latest.get(each))
                                        || requesters.get(each).containsKey(replyTo))
                        .findFirst()
                        .or(() ->
                                IntStream.range(0, SLOTS)
                                        .boxed()
                                        .filter(each -> !latest.containsKey(each))
                                        .findFirst())
                        .orElseGet(() ->
                                Collections.min(
                                        latest.keySet(),
                                        Comparator.comparingInt(
                                                each -> requesters.get(each).size())));
        latest.putLast(slot, replyTo);
        return slot;
    }

    /** Adds a request, and forgets the oldest beyond the limit. */
    synchronized Request add(StateRecord stored) {
        Request request = Request.of(stored);
        open.put(request.remoteId, request);
        latest.putLast(request.slot, request.replyTo);
        requesters.get(request.slot).merge(request.replyTo, 1, Integer::sum);
        if (open.size() > OPEN_MAX) {
            close(open.firstEntry().getValue());
        }
        return request;
    }

    /** Returns the request to which a reply belongs, unless that is unknown or ambiguous. */
    synchronized Optional<Request> match(int slot, String correlationId, Set<Request> taken) {
        Request byId = open.getOrDefault(correlationId, answered.get(correlationId));
        if (byId != null) {
            return Optional.of(byId);
        }
        Predicate<Request> fits =
                each ->
                        each.slot == slot
                                && (correlationId.isEmpty()
                                        || each.correlationId.equals(correlationId));
        for (Map<String, Request> requests : List.of(open, answered)) {
            List<Request> candidates = requests.values().stream().filter(fits).toList();
            if (!candidates.isEmpty()) {
                return ofOneRequester(candidates, taken);
            }
        }
        // The responder made up the correlation id, which is safe only if nobody else has used the
        // slot.
        return ofOneRequester(
                        Stream.concat(open.values().stream(), answered.values().stream())
                                .filter(each -> each.slot == slot)
                                .toList(),
                        taken)
                .filter(_ -> !correlationId.startsWith("ID:"));
    }

    private static Optional<Request> ofOneRequester(List<Request> candidates, Set<Request> taken) {
        if (candidates.stream().map(Request::replyTo).distinct().count() != 1) {
            return Optional.empty();
        }
        return Optional.of(
                candidates.stream()
                        .filter(each -> !taken.contains(each))
                        .findFirst()
                        .orElse(candidates.getFirst()));
    }

    /** Ends the wait for a request's reply, and deletes its record. */
    synchronized void close(Request request) {
        if (open.remove(request.remoteId) != null) {
            requesters
                    .get(request.slot)
                    .computeIfPresent(request.replyTo, (_, count) -> count == 1 ? null : count - 1);
            deleteRecord.accept(request.id);
            answered.put(request.remoteId, request);
            if (answered.size() > ANSWERED_MAX) {
                answered.pollFirstEntry();
            }
        }
    }
}
