package io.waystation.bridge.transfer;

import io.waystation.bridge.home.StateRecord;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * The inbound requests that have no reply yet. Their replies need the bridge, so they prevent its
 * deletion. Routing does not depend on them; see {@link ReturnAddresses}. Thread-safe.
 */
final class OwedReplies {
    static final String TYPE = "owed";
    static final int OWED_MAX = 10_000;

    private record Request(String alias, String id, String correlationId, long expiration) {
        boolean isAnsweredBy(String destination, String correlation) {
            return alias.equals(destination)
                    && (correlation.isEmpty()
                            || correlation.equals(id)
                            || correlation.equals(correlationId));
        }
    }

    private final Consumer<String> deleteRecord;
    private final Runnable onForgetting;

    /** By the id of their state record, oldest first. */
    private final SequencedMap<String, Request> requests = new LinkedHashMap<>();

    /**
     * Takes over the stored requests.
     *
     * @param onForgetting runs when the limit displaces a request
     */
    OwedReplies(List<StateRecord> inherited, Consumer<String> deleteRecord, Runnable onForgetting) {
        this.deleteRecord = deleteRecord;
        this.onForgetting = onForgetting;
        inherited.forEach(this::add);
    }

    /** Adds a request, and returns the record that must be stored together with it. */
    synchronized StateRecord expect(JmsFields request) {
        StateRecord stored =
                StateRecord.of(
                        TYPE,
                        List.of(
                                request.get(JmsField.REPLY_TO).name(),
                                request.get(JmsField.MESSAGE_ID, ""),
                                request.get(JmsField.CORRELATION_ID, ""),
                                Long.toString(request.get(JmsField.EXPIRATION, 0L))));
        add(stored);
        if (requests.size() > OWED_MAX) {
            onForgetting.run();
            remove(requests.firstEntry().getKey());
        }
        return stored;
    }

    private void add(StateRecord stored) {
        List<String> values = stored.values();
        requests.put(
                stored.id(),
                new Request(
                        values.get(0),
                        values.get(1),
                        values.get(2),
                        Long.parseLong(values.get(3))));
    }

    /** Removes the oldest request that a reply answers, if there is one. */
    synchronized void answer(JmsFields reply) {
        String destination = reply.get(JmsField.DESTINATION).name();
        String correlation = reply.get(JmsField.CORRELATION_ID, "");
        requests.entrySet().stream()
                .filter(each -> each.getValue().isAnsweredBy(destination, correlation))
                .findFirst()
                .ifPresent(each -> remove(each.getKey()));
    }

    private void remove(String id) {
        requests.remove(id);
        deleteRecord.accept(id);
    }

    /** Returns the number of requests that have not expired. */
    synchronized long count(long nowMs) {
        return requests.values().stream()
                .filter(each -> each.expiration == 0 || each.expiration > nowMs)
                .count();
    }
}
