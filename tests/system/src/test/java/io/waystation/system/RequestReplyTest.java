package io.waystation.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.RocketClient;

/** Requests that wait for an answer of whoever consumes them. */
final class RequestReplyTest extends ClientTest {
    /** Whoever answers may first have to look for its queues, once more after 20 s. */
    private static final long PATIENT_MS = PATIENCE.toMillis();

    private static final long AGAIN_MS = 20_000;

    @EachClient
    void givesTheAnswerToWhoeverHasAsked(ClientVersion version) {
        RocketClient client = connect(version);
        client.producer("P-" + group).send(Outgoing.of(topic, "makes the topic"));
        client.replier(group, topic, body -> "answer to " + body);
        Producer one = client.producer("P-one-" + group);
        Producer two = client.producer("P-two-" + group);
        assertEquals("answer to 1", one.request(Outgoing.of(topic, "1"), PATIENT_MS));
        assertEquals("answer to 2", two.request(Outgoing.of(topic, "2"), PATIENT_MS));
        assertEquals("answer to 3", one.request(Outgoing.of(topic, "3"), PATIENT_MS));

        killServerUnderClients();
        // Each that finds nobody waits for its time to be over.
        await().ignoreExceptions()
                .until(() -> one.request(Outgoing.of(topic, "4"), AGAIN_MS).equals("answer to 4"));
    }

    @EachClient
    void tellsThatNobodyAnswers(ClientVersion version) {
        RocketClient client = connect(version);
        Producer producer = client.producer("P-" + group);
        producer.send(Outgoing.of(topic, "makes the topic"));
        assertThrows(
                ClientFailure.class, () -> producer.request(Outgoing.of(topic, "to nobody"), 300));
    }
}
