package io.waystation.broker.group.metadata;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.property;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.node.BrokerFixture;
import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

/** Tests topics with 0 write queues. */
final class DrainedTopicTest {
    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    private static RemotingCommand putTopic(int readQueues, int writeQueues) {
        return RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                .add("topic", "T")
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", readQueues)
                .add("writeQueueNums", writeQueues)
                .add("perm", 6)
                .add("topicFilterType", "SINGLE_TAG")
                .add("topicSysFlag", 0)
                .add("order", false);
    }

    @Test
    void staysReadableAndDeliversScheduledMessagesToTheirQueue() throws Exception {
        assertCode(0, client.call(send("T", 3, "before", "")));
        assertCode(0, client.call(putTopic(4, 0)));
        assertCode(0, client.call(send("T", 3, "scheduled", property("DELAY", "1"))));
        assertEquals(List.of("scheduled"), bodies(client.call(pull("g", "T", 3, 1, 0x6, "*"))));
        assertEquals(List.of("before", "scheduled"), bodies(client.call(pull("g", "T", 3, 0))));
        assertCode(0, client.call(send("T", -1, "to any queue, as a retry is", "")));
    }

    @Test
    void stillNeedsAReadQueue() throws Exception {
        for (RemotingCommand request : List.of(putTopic(0, 0), putTopic(4, -1))) {
            assertTrue(String.valueOf(client.call(request).remark()).contains("1 to 1024 queues"));
        }
    }

    @Test
    void keepsItsLevel3FormatWithAPositiveCountForEarlierReleases() {
        String stored =
                "01"
                        + "40"
                        + "00000007"
                        + "00000004"
                        + "00000004"
                        + "00000006"
                        + "00000000"
                        + "000154";
        TopicSettings topic = new TopicSettings("T", 7, 4, 0, 6, 0, false);
        ByteBuffer out = ByteBuffer.allocate(64);
        EntryCodec.putTopic(out, topic, false);
        assertEquals(stored, HexFormat.of().formatHex(out.array(), 0, out.position()));
        assertEquals(topic, EntryCodec.topic(ByteBuffer.wrap(HexFormat.of().parseHex(stored))));
    }
}
