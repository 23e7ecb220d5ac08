package io.waystation.bridge.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.bridge.home.StateRecord;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;

final class OpenRequestsTest {
    private final List<String> deleted = new ArrayList<>();
    private final OpenRequests requests = new OpenRequests(deleted::add);

    @Test
    void readsTheRecordOfFeatureLevel4() {
        assertEquals(
                new OpenRequests.Request("ID:1", 3, "ID:r", "ID:l", "c", JmsAddress.topic("T")),
                requests.add(
                        new StateRecord(
                                "ID:1",
                                "request",
                                List.of("3", "ID:r", "ID:l", "c", "TOPIC", "T"))));
    }

    @Test
    void neverGuessesBetweenTheRequestersOfASlot() {
        List<OpenRequests.Request> all =
                IntStream.rangeClosed(0, OpenRequests.SLOTS)
                        .mapToObj(i -> send("R" + i, "same"))
                        .toList();
        int shared = all.getLast().slot();
        assertEquals(all.getFirst().slot(), shared);
        for (String correlationId : List.of("", "same", "invented")) {
            assertEquals(Optional.empty(), match(shared, correlationId));
            assertEquals(Optional.of(all.get(1)), match(all.get(1).slot(), correlationId));
        }
        assertEquals(Optional.of(all.getLast()), match(shared, all.getLast().remoteId()));
    }

    @Test
    void reusesSlotsAndAcceptsFurtherReplies() {
        for (int i = 0; i < 3 * OpenRequests.SLOTS; i++) {
            OpenRequests.Request request = send("R" + i, "");
            assertEquals(Optional.of(request), match(request.slot(), ""));
            requests.close(request);
            requests.close(request);
            assertEquals(Optional.of(request), match(request.slot(), request.remoteId()));
            assertEquals(i + 1, deleted.size());
        }
    }

    @Test
    void forgetsTheOldestBeyondTheLimit() {
        OpenRequests.Request oldest = send("R", "");
        IntStream.range(0, OpenRequests.OPEN_MAX).forEach(_ -> send("R", ""));
        assertEquals(List.of(oldest.id()), deleted);
    }

    private Optional<OpenRequests.Request> match(int slot, String correlationId) {
        return requests.match(slot, correlationId, Set.of());
    }

    private OpenRequests.Request send(String requester, String correlationId) {
        JmsAddress replyTo = JmsAddress.queue(requester);
        JmsFields envelope =
                new JmsFields()
                        .with(JmsField.REPLY_TO, replyTo)
                        .with(JmsField.CORRELATION_ID, correlationId);
        return requests.add(
                OpenRequests.recordOf(
                        requests.slotFor(replyTo), "ID:" + UUID.randomUUID(), envelope));
    }
}
