package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.call;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientChange;
import io.waystation.internal.call.HeadCalls;
import io.waystation.internal.call.None;
import io.waystation.internal.call.PreviousRelease;
import io.waystation.internal.call.ReplicaCalls;
import io.waystation.internal.status.BrokerStatus;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.TextTable;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;
import java.util.Map;

/** Tests what all of management's calls have in common. */
final class CallsTest {
    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    @Test
    void deniesAndAuditsAChangeWithoutAnAdministratorsKey() throws Exception {
        fixture.rules = new AccessRules(true, Map.of());

        assertCode(ResponseCode.NO_PERMISSION, client.call(call(HeadCalls.DELAYS, None.NONE)));
        assertCode(
                ResponseCode.NO_PERMISSION,
                client.call(call(HeadCalls.SKIP, new HeadCalls.Skip("G", "T", 0, 7))));

        assertEquals(1, fixture.audited.size());
        ClientChange entry = fixture.audited.getFirst();
        assertEquals(
                List.of("SKIP_MESSAGE", "G T", "brokerGroup=broker-a queueId=0 offset=7"),
                List.of(entry.action(), entry.target(), entry.details()));
        assertTrue(entry.error().startsWith("NOT_ALLOWED"), entry::toString);
    }

    @Test
    void refusesAndAuditsAMalformedChange() throws Exception {
        RemotingCommand empty =
                RemotingCommand.request(WaystationRequestCode.CALL)
                        .add(WaystationRequestCode.CALL_FIELD, HeadCalls.SKIP.name());

        assertCode(ResponseCode.INVALID_PARAMETER, client.call(empty));
        assertEquals("brokerGroup=broker-a call=heads.skip", fixture.audited.getFirst().details());
    }

    @Test
    void isUnavailableToWhatThePreviousReleaseWouldTakeForEmpty() throws Exception {
        int listQueueHeads = 21614;

        assertCode(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                client.call(RemotingCommand.request(listQueueHeads)));
        assertCode(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                client.call(
                        RemotingCommand.request(RequestCode.GET_BROKER_RUNTIME_INFO)
                                .add("drainStatus", true)));
    }

    @Test
    void reportsTheSameStatusToThePreviousRelease() throws Exception {
        assertCode(0, client.call(send("T", 0, "body", "")));

        BrokerStatus status = client.ask(ReplicaCalls.STATUS, None.NONE);
        RemotingCommand runtime =
                client.call(RemotingCommand.request(RequestCode.GET_BROKER_RUNTIME_INFO));
        BrokerStatus old = PreviousRelease.status(TextTable.decode(runtime.bodyBytes()));

        assertEquals("master", status.role());
        assertEquals(1, status.statistics().inTotal());
        assertEquals(stablePart(status), stablePart(old));
    }

    private static List<Object> stablePart(BrokerStatus status) {
        return List.of(
                status.node(),
                status.zone(),
                status.strategy(),
                status.minInSync(),
                status.role(),
                status.term(),
                status.master(),
                status.inSync(),
                status.statistics().inTotal(),
                status.statistics().latencies());
    }
}
