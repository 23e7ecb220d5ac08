package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.heartbeat;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.internal.call.None;
import io.waystation.internal.call.ReplicaCalls;
import io.waystation.internal.call.ReplicaCalls.ZoneCount;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.LockBatchRequest;
import io.waystation.wire.body.LockBatchResponse;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.NameList;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Tests local-first consumption with a broker in zone "default" and one consumer group whose
 * members are in zones "default" and "far".
 */
final class LocalConsumersTest {
    private static final MessageQueue FIRST = new MessageQueue("T", "broker-a", 0);

    /** How long a test waits to confirm that no response arrives. */
    private static final int SILENCE_MS = 400;

    private static final int LONG_POLL_FLAGS = 0x2 | 0x4;

    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client near = fixture.client();
    private final Client far = fixture.client();

    @BeforeEach
    void open() throws Exception {
        for (int i = 0; i < 5; i++) {
            assertCode(0, near.call(send("T", 0, "message " + i, "")));
        }
        localFirst(true);
        assertCode(0, far.call(in("far", heartbeat("c-far", "G", "T", "*"))));
        assertEquals(List.of("message 0"), bodies(far.call(one(in("far", pull("G", "T", 0, 0))))));
        assertCode(0, far.call(in("far", commit(1))));
        assertCode(0, near.call(in("Default", heartbeat("c-near", "G", "T", "*"))));
    }

    private void localFirst(boolean isOn) throws Exception {
        assertCode(
                0,
                near.call(
                        RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                                .add("topic", "T")
                                .add("readQueueNums", 4)
                                .add("writeQueueNums", 4)
                                .add("perm", 6)
                                .add("attributes", "+local.first=" + isOn)));
    }

    private static RemotingCommand in(String zone, RemotingCommand request) {
        return request.add("__ZONE_NAME", zone);
    }

    private static RemotingCommand one(RemotingCommand pull) {
        return pull.remove("maxMsgNums").add("maxMsgNums", 1);
    }

    private static RemotingCommand commit(long offset) {
        return RemotingCommand.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                .add("consumerGroup", "G")
                .add("topic", "T")
                .add("queueId", 0)
                .add("commitOffset", offset);
    }

    private long committed() throws Exception {
        return near.call(
                        RemotingCommand.request(RequestCode.QUERY_CONSUMER_OFFSET)
                                .add("consumerGroup", "G")
                                .add("topic", "T")
                                .add("queueId", 0))
                .requiredLong("offset");
    }

    private static List<String> members(Client client, String zone) throws Exception {
        RemotingCommand response =
                client.call(
                        in(
                                zone,
                                RemotingCommand.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP)
                                        .add("consumerGroup", "G")));
        assertCode(0, response);
        List<String> members = NameList.consumers(response.bodyBytes());
        response.release();
        return members;
    }

    private CompletableFuture<RemotingCommand> startPull(long offset) {
        return far.start(in("far", pull("G", "T", 0, offset, LONG_POLL_FLAGS, "*")));
    }

    private static void assertWaits(CompletableFuture<RemotingCommand> response) {
        assertThrows(TimeoutException.class, () -> response.get(SILENCE_MS, TimeUnit.MILLISECONDS));
    }

    @Test
    void eachZoneRebalancesAmongItsOwnMembers() throws Exception {
        assertEquals(List.of("c-far"), members(far, "far"));
        assertEquals(List.of("c-near"), members(near, "default"));
        localFirst(false);
        near.call(in("default", heartbeat("c-near", "G", "T", "*")));
        assertEquals(List.of("c-far", "c-near"), members(far, "far"));
    }

    @Test
    void countsTrafficPerZone() throws Exception {
        assertCode(0, far.call(in("far", send("T", 1, "from afar", ""))));
        assertCode(0, near.call(send("T", 1, "from nowhere", "")));
        assertEquals(5, bodies(near.call(in("Default", pull("G", "T", 0, 0)))).size());
        assertEquals(
                Set.of(new ZoneCount("T", "far", 1, 1), new ZoneCount("T", "default", 0, 5)),
                Set.copyOf(near.ask(ReplicaCalls.ZONE_TRAFFIC, None.NONE).counts()));
    }

    @Test
    void standbyConsumerResumesAtCommittedOffset() throws Exception {
        CompletableFuture<RemotingCommand> held = startPull(1);
        assertWaits(held);
        assertEquals(4, bodies(near.call(in("default", pull("G", "T", 0, 1)))).size());
        assertCode(0, near.call(in("default", commit(4))));
        assertCode(0, far.call(in("far", commit(2))));
        assertEquals(4, committed(), "commits from a standby zone are ignored");

        near.channel().close();
        RemotingCommand turn = held.get(40, TimeUnit.SECONDS);
        assertCode(ResponseCode.PULL_RETRY_IMMEDIATELY, turn);
        assertEquals(4, turn.requiredLong("nextBeginOffset"));
        assertCode(0, far.call(in("far", commit(1))));
        RemotingCommand now = far.call(in("far", pull("G", "T", 0, 4)));
        assertEquals(List.of("message 4"), bodies(now));
        assertCode(0, far.call(in("far", commit(5))));
        RemotingCommand offset =
                far.call(
                        RemotingCommand.request(RequestCode.QUERY_CONSUMER_OFFSET)
                                .add("consumerGroup", "G")
                                .add("topic", "T")
                                .add("queueId", 0));
        assertEquals(5, offset.requiredLong("offset"));
    }

    @Test
    void networkMappingChangesConsumerZoneImmediately() throws Exception {
        Client unzoned = fixture.client();
        assertCode(0, unzoned.call(heartbeat("c-silent", "G", "T", "*")));
        assertEquals(List.of("c-silent"), members(unzoned, ""));
        fixture.networks = ZoneNetworks.of(List.of("default@127.0.0.0/8"));
        assertEquals(List.of("c-near", "c-silent"), members(unzoned, ""));
        assertEquals(4, bodies(unzoned.call(pull("G", "T", 0, 1))).size());

        fixture.networks = ZoneNetworks.of(List.of("office@127.0.0.0/8"));
        CompletableFuture<RemotingCommand> held =
                unzoned.start(pull("G", "T", 0, 1, LONG_POLL_FLAGS, "*"));
        assertWaits(held);
        near.channel().close();
        far.channel().close();
        assertEquals(4, bodies(held.get(40, TimeUnit.SECONDS)).size());
    }

    @Test
    void heldPullGetsNoMessagesOnceAnotherZoneIsServed() throws Exception {
        near.channel().close();
        Client sender = fixture.client();
        CompletableFuture<RemotingCommand> held = startPull(5);
        assertWaits(held);
        assertCode(0, sender.call(in("default", heartbeat("c-new", "G", "T", "*"))));
        assertCode(0, sender.call(send("T", 0, "for the near", "")));
        assertWaits(held);
        assertEquals(
                List.of("for the near"), bodies(sender.call(in("default", pull("G", "T", 0, 5)))));
    }

    @Test
    void popWaitsUntilItsZoneIsServed() throws Exception {
        CompletableFuture<RemotingCommand> held = far.start(in("far", pop()));
        assertWaits(held);
        assertEquals(4, bodies(near.call(in("default", pop()))).size());
        CompletableFuture<RemotingCommand> waiting = near.start(in("default", pop()));
        assertWaits(waiting);

        near.channel().close();
        assertCode(ResponseCode.POLLING_TIMEOUT, held.get(40, TimeUnit.SECONDS));
        CompletableFuture<RemotingCommand> next = far.start(in("far", pop()));
        Client sender = fixture.client();
        assertCode(0, sender.call(send("T", 0, "for the far", "")));
        assertEquals(List.of("for the far"), bodies(next.get(40, TimeUnit.SECONDS)));

        CompletableFuture<RemotingCommand> late = far.start(in("far", pop()));
        assertWaits(late);
        assertCode(0, sender.call(in("default", heartbeat("c-new", "G", "T", "*"))));
        assertCode(ResponseCode.POLLING_TIMEOUT, late.get(40, TimeUnit.SECONDS));
    }

    private static RemotingCommand pop() {
        return RemotingCommand.request(RequestCode.POP_MESSAGE)
                .add("consumerGroup", "G")
                .add("topic", "T")
                .add("queueId", -1)
                .add("maxMsgNums", 32)
                .add("invisibleTime", 3_600_000)
                .add("pollTime", BrokerFixture.HOLD_MS)
                .add("bornTime", 0)
                .add("initMode", 0);
    }

    @Test
    void onlyTheServedZoneHoldsLocks() throws Exception {
        assertEquals(Set.of(), locked(far, "far", "c-far"));
        assertEquals(Set.of(FIRST), locked(near, "default", "c-near"));
        near.channel().close();
        Client next = fixture.client();
        assertEquals(Set.of(), locked(next, "far", "c-far"), "the lock is valid for a while");
        assertCode(0, next.call(in("default", heartbeat("c-near", "G", "T", "*"))));
        assertEquals(Set.of(FIRST), locked(next, "default", "c-near"));
    }

    @Test
    void lockMovesToServedZoneAfterOwnerFailsToRenew() throws Exception {
        near.channel().close();
        Client next = fixture.client();
        awaitServed("far");
        assertEquals(Set.of(FIRST), locked(far, "far", "c-far"));
        assertCode(0, next.call(in("default", heartbeat("c-next", "G", "T", "*"))));
        assertEquals(Set.of(), locked(next, "default", "c-next"));
        assertEquals(Set.of(), locked(far, "far", "c-far"));
        assertEquals(Set.of(FIRST), locked(next, "default", "c-next"));
    }

    /**
     * Pulls until the broker serves a zone, which happens once it has noticed that the other zone's
     * consumer disconnected.
     */
    private void awaitServed(String zone) throws Exception {
        long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(BrokerFixture.WAIT_S);
        RemotingCommand response;
        do {
            response = far.call(in(zone, pull("G", "T", 0, 1)));
            response.release();
        } while (response.code() != 0 && System.nanoTime() - untilNs < 0);
        assertFalse(response.code() != 0, "zone " + zone + " is served");
    }

    private static Set<MessageQueue> locked(Client client, String zone, String clientId)
            throws Exception {
        RemotingCommand response =
                client.call(
                        in(zone, RemotingCommand.request(RequestCode.LOCK_BATCH_MQ))
                                .withBody(
                                        new LockBatchRequest("G", clientId, false, Set.of(FIRST))
                                                .encode()));
        assertCode(0, response);
        Set<MessageQueue> queues = LockBatchResponse.decode(response.bodyBytes()).locked();
        response.release();
        return queues;
    }
}
