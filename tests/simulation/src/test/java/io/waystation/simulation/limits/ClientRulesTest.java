package io.waystation.simulation.limits;

import static io.waystation.simulation.limits.Requests.body;
import static io.waystation.simulation.limits.Requests.heartbeat;
import static io.waystation.simulation.limits.Requests.pop;
import static io.waystation.simulation.limits.Requests.property;
import static io.waystation.simulation.limits.Requests.pull;
import static io.waystation.simulation.limits.Requests.send;
import static io.waystation.simulation.limits.Requests.sendBack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.node.NodeThreads;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.internal.log.MessageLimits;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Tests the settings {@code broker.message.bytesMax} and {@code broker.autoCreateGroup}. */
final class ClientRulesTest {

    private static final int MAX = MessageLimits.BODY_BYTES_MAX;
    private static final int DEFAULT = MessageLimits.BODY_BYTES_DEFAULT;

    @TempDir Path directory;

    private OneBroker broker(boolean createsGroups) {
        return new OneBroker(
                directory,
                new NodeThreads(),
                new GroupSetup.Topics(true, 1, createsGroups, MAX),
                ClusterFeatures.fixed(FeatureLevel.LATEST, ClusterId.generate(new Random(1))));
    }

    @Test
    void theLargestMessageIsPulledPoppedFoundRetriedAndDeadLettered() {
        String largest = "L".repeat(MAX);
        try (OneBroker broker = broker(true)) {
            broker.expect(ResponseCode.MESSAGE_ILLEGAL, send("T", largest + "x", ""));
            // This message almost fills a response, so adding the next message produces the largest
            // possible frame.
            broker.ok(send("T", "s".repeat(DEFAULT - 1024), ""));
            broker.ok(send("T", largest, property("KEYS", "k") + property("DELAY", 1)));

            StoredMessage pulled = broker.message("T", 1);
            assertTrue(largest.equals(body(pulled)));
            List<Integer> popped = new ArrayList<>();
            while (popped.size() < 2) {
                broker.receive(() -> pop("p", "T", 600_000))
                        .forEach(message -> popped.add(message.body().remaining()));
            }
            assertEquals(List.of(DEFAULT - 1024, MAX), popped);
            try (Waystation client =
                    Waystation.connect(
                            ClientOptions.of(broker.nameServer())
                                    .callTimeoutMs(OneBroker.TIMEOUT_MS))) {
                assertEquals(
                        MAX, client.admin().messagesByKey("T", "k", 1).getFirst().body().length);
            }

            broker.ok(sendBack("g", pulled, 0));
            broker.ok(sendBack("g", broker.message("%RETRY%g", 0), -1));
            broker.reopen();
            broker.attach();
            assertTrue(largest.equals(body(broker.message("%DLQ%g", 0))));
        }
    }

    @Test
    void withoutAutomaticCreationOnlyExistingGroupsAndToolsConsume() {
        try (OneBroker broker = broker(false)) {
            broker.ok(heartbeat("client", "g", "T", "TAG", "*"));
            // This send is committed after any entry that the heartbeat wrote, so it acts as a
            // barrier.
            broker.ok(send("T", "body", ""));

            for (RemotingCommand request :
                    List.of(
                            RemotingCommand.request(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG)
                                    .add("group", "g"),
                            pull("g", "T", 0, 0),
                            pop("g", "T", 60_000))) {
                broker.expect(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, request);
            }
            broker.ok(pull("TOOLS_CONSUMER", "T", 0, 0));
            broker.ok(pull("waystation-console", "T", 0, 0));

            broker.ok(
                    RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                            .withBody(new SubscriptionGroupConfig("g", 3).encode()));
            assertEquals("body", body(broker.receive(() -> pull("g", "T", 0, 0)).getFirst()));
        }
    }
}
