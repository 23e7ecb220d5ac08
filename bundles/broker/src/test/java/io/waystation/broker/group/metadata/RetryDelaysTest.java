package io.waystation.broker.group.metadata;

import static io.waystation.broker.node.BrokerFixture.assertCode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.node.BrokerFixture;
import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.SubscriptionGroupConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;

/** Tests the retry delays of consumer groups. */
final class RetryDelaysTest {
    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    private RemotingCommand put(List<Long> delaysMs) throws Exception {
        return client.call(
                RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                        .withBody(
                                new SubscriptionGroupConfig("g", 3)
                                        .withRetries(3, delaysMs)
                                        .encode()));
    }

    private List<Long> stored() throws Exception {
        RemotingCommand response =
                client.call(
                        RemotingCommand.request(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG)
                                .add("group", "g"));
        try {
            return SubscriptionGroupConfig.decode(response.bodyBytes()).retryDelaysMs();
        } finally {
            response.release();
        }
    }

    @Test
    void storesDelaysUpToTheLimitsAndRefusesOthers() throws Exception {
        List<Long> largest = Collections.nCopies(64, 43_200_000L);
        assertCode(0, put(largest));
        for (List<Long> bad :
                List.of(Collections.nCopies(65, 1L), List.of(43_200_001L), List.of(-1L))) {
            assertCode(ResponseCode.INVALID_PARAMETER, put(bad));
        }
        assertEquals(largest, stored());
        assertCode(
                0,
                client.call(
                        RemotingCommand.request(RequestCode.DELETE_SUBSCRIPTIONGROUP)
                                .add("groupName", "g")));
        assertEquals(List.of(), stored());
    }

    @Test
    void keepsItsLevel3FormatAfterTheFieldsThatEarlierReleasesRead() {
        String fields = "00000001" + "00000010" + "0000000f" + "00000000" + "000167";
        assertFormat("012e" + fields, List.of(), 0);
        assertFormat("016e" + fields + "02" + "000001f4" + "0000ea60", List.of(500L, 60_000L), 0);
    }

    @Test
    void keepsItsLevel6FormatWithTheCreationTime() {
        String fields = "00000001" + "00000010" + "0000000f" + "00000000" + "000167";
        assertFormat(
                "01ee" + fields + "01" + "000001f4" + "000001a2d7c3e000",
                List.of(500L),
                0x1a2d7c3e000L);
    }

    private static void assertFormat(String stored, List<Long> delaysMs, long createdAtMs) {
        ConsumerGroupSettings group =
                new ConsumerGroupSettings(
                        "g", true, true, true, false, 1, 16, true, 15, 0, delaysMs, createdAtMs);
        ByteBuffer out = ByteBuffer.allocate(EntryCodec.groupLength(group));
        EntryCodec.putGroup(out, group, false);
        assertEquals(stored, HexFormat.of().formatHex(out.array(), 0, out.position()));
        assertEquals(group, EntryCodec.group(ByteBuffer.wrap(HexFormat.of().parseHex(stored))));
    }
}
