package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class EmptyQueueOffsetTest {
    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();

    /**
     * The broker must return a start offset even for an empty queue. Otherwise the consumer would
     * query the maximum offset next and skip the messages that arrived in between.
     */
    @Test
    void aPushConsumerStartsAtTheBeginningOfAQueueThatIsStillEmpty() throws Exception {
        BrokerFixture.Client client = fixture.client();
        assertCode(0, client.call(BrokerFixture.send("T", 0, "creates the topic", "")));
        assertCode(22, client.call(query()));

        assertCode(0, client.call(BrokerFixture.heartbeat("c1", "g", "T", "*")));
        RemotingCommand response = client.call(query());
        assertCode(0, response);
        assertEquals(0, response.requiredLong("offset"));
    }

    private static RemotingCommand query() {
        return RemotingCommand.request(RequestCode.QUERY_CONSUMER_OFFSET)
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", 1);
    }
}
