package io.waystation.system.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.system.BrokerTest;
import io.waystation.system.EachClient;
import io.waystation.system.OwnServer;
import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.RocketClient;

/** Tests request-reply messaging, in which a producer waits for the consumer's reply. */
final class RequestReplyTest extends BrokerTest {
    /**
     * The request timeout. It is long because the replying consumer may be assigned its queues only
     * in a later rebalance, after 20 s.
     */
    private static final long REQUEST_TIMEOUT_MS = TIMEOUT.toMillis();

    private static final long RETRY_TIMEOUT_MS = 20_000;

    @EachClient
    @OwnServer
    void routesEachReplyToItsRequester(ClientVersion version) {
        RocketClient client = connect(version);
        client.producer("P-" + group).send(Outgoing.of(topic, "creates the topic"));
        client.replier(group, topic, body -> "answer to " + body);
        Producer one = client.producer("P-one-" + group);
        Producer two = client.producer("P-two-" + group);
        assertEquals("answer to 1", one.request(Outgoing.of(topic, "1"), REQUEST_TIMEOUT_MS));
        assertEquals("answer to 2", two.request(Outgoing.of(topic, "2"), REQUEST_TIMEOUT_MS));
        assertEquals("answer to 3", one.request(Outgoing.of(topic, "3"), REQUEST_TIMEOUT_MS));

        killServerUnderClients();
        // Until the clients have reconnected, each request waits for its full timeout and fails.
        await().ignoreExceptions()
                .until(() ->
                        one.request(Outgoing.of(topic, "4"), RETRY_TIMEOUT_MS)
                                .equals("answer to 4"));
    }

    @EachClient
    void requestFailsWithoutAReplier(ClientVersion version) {
        RocketClient client = connect(version);
        Producer producer = client.producer("P-" + group);
        producer.send(Outgoing.of(topic, "creates the topic"));
        assertThrows(
                ClientFailure.class, () -> producer.request(Outgoing.of(topic, "to nobody"), 300));
    }
}
