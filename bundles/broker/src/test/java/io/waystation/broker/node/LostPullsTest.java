package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.broker.remoting.session.SessionProcessor;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.broker.remoting.session.ZoneRule;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.spi.env.NodeClock;
import io.waystation.wire.FrameCodec;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.LockBatchRequest;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.NameList;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Tests the rebalance that makes RocketMQ 4's push consumers repeat their lost pulls. */
final class LostPullsTest implements NodeClock {
    private static final int V4_9_8 = 409;
    private static final int V5_0_0 = 413;
    private static final String PUSH = "CONSUME_PASSIVELY";
    private static final String CLUSTERING = "CLUSTERING";
    private static final List<String> RELEASED = List.of("(restarting pulls)");

    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();
    private long nowNs;
    private boolean hasMovingAddress = true;
    private final GroupEngine engine = fixture.broker.engine();
    private final Sessions sessions =
            new Sessions(
                    engine.view(),
                    engine.replica(),
                    engine.topics(),
                    engine.redeliveries(),
                    this,
                    new ZoneRule(
                            "default",
                            new ClientZones("", () -> ZoneNetworks.NONE),
                            fixture.routes,
                            () -> true),
                    () -> hasMovingAddress);
    private final SessionProcessor processor = new SessionProcessor(sessions, _ -> {});

    @BeforeEach
    void createGroupAndTopics() throws Exception {
        assertCode(
                0,
                client.call(
                        RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                                .withBody(new SubscriptionGroupConfig("g", 1).encode())));
        for (String topic : List.of("A", "B", "Unread")) {
            assertCode(0, client.call(send(topic, 0, "body", "")));
        }
        for (String topic : List.of("A", "B")) {
            assertCode(
                    0,
                    client.call(
                            RemotingCommand.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                                    .add("consumerGroup", "g")
                                    .add("topic", topic)
                                    .add("queueId", 0)
                                    .add("commitOffset", 1)));
        }
    }

    @Test
    void eachMemberReleasesEachTopicOnceAfterAnElection() {
        List<Connection> members = List.of(join("c1"), join("c2"));
        sessions.elected();
        for (Connection member : members) {
            assertEquals(RELEASED, member.members());
            assertEquals(RELEASED, member.members());
            // The list is not withheld, because the member would have no queues meanwhile.
            assertEquals(List.of("c1", "c2"), member.members());
            assertEquals(List.of("c1", "c2"), member.members());
        }
    }

    @Test
    void aReleaseIsFollowedByAnotherRebalance() {
        Connection member = join("c1");
        sessions.elected();
        member.rebalances = 0;
        assertEquals(RELEASED, member.members());
        assertEquals(1, member.rebalances);
    }

    @Test
    void remindersEndOnceTheMembersHaveTheirQueuesAgain() {
        Connection member = join("c1");
        sessions.elected();
        assertTrue(isReminded(member));
        assertEquals(RELEASED, member.members());
        assertEquals(RELEASED, member.members());
        assertTrue(isReminded(member));
        assertEquals(List.of("c1"), member.members());
        assertFalse(isReminded(member));
    }

    @Test
    void aLateMemberKeepsItsQueues() {
        Connection member = join("c1");
        sessions.elected();
        nowNs += TimeUnit.SECONDS.toNanos(12);
        assertFalse(isReminded(member));
        assertWithheld(member);
    }

    @Test
    void onlyTheMemberThatLostItsConnectionReleasesItsQueues() {
        Connection stays = join("c1");
        join("c2").close();
        assertEquals(List.of("c1"), stays.members());

        Connection returned = new Connection(V4_9_8);
        for (int i = 0; i < 2; i++) {
            assertTrue(sessions.mayCommit(returned, returned.request(), "g", 0, 1));
        }
        assertEquals(1, returned.rebalances);
        assertEquals(RELEASED, returned.members());
    }

    @Test
    void anOrderedConsumerKeepsItsLocks() throws Exception {
        Connection member = join("c1");
        Set<MessageQueue> queues = Set.of(new MessageQueue("B", "broker-a", 1));
        assertCode(
                0,
                client.call(
                        RemotingCommand.request(RequestCode.LOCK_BATCH_MQ)
                                .withBody(
                                        new LockBatchRequest("g", "c1", false, queues).encode())));
        assertUndisturbed(member);
    }

    @Test
    void aConsumerWithoutAnOffsetInOneTopicKeepsItsQueues() {
        assertUndisturbed(new Connection(V4_9_8).join("c1", PUSH, CLUSTERING, "A", "Unread"));
    }

    @Test
    void aBroadcastingConsumerKeepsItsQueues() {
        assertUndisturbed(new Connection(V4_9_8).join("c1", PUSH, "BROADCASTING", "A"));
    }

    @Test
    void aPullConsumerKeepsItsQueues() {
        assertUndisturbed(new Connection(V4_9_8).join("c1", "CONSUME_ACTIVELY", CLUSTERING, "A"));
    }

    @Test
    void aConsumerOfRocketMq5KeepsItsQueues() {
        assertUndisturbed(new Connection(V5_0_0).join("c1", PUSH, CLUSTERING, "A"));
    }

    @Test
    void aGroupWithoutAMovingAddressForcesNoRebalance() {
        hasMovingAddress = false;
        assertUndisturbed(join("c1"));
    }

    @Test
    void aFormerMasterThatStillRunsEndsTheRebalance() {
        Connection member = join("c1");
        sessions.elected();
        Connection relay = new Connection(V4_9_8);
        processor.heartbeat(
                relay,
                relay.heartbeat("c1", PUSH, CLUSTERING, "A", "B")
                        .withRemark(SendRequestHeader.FOR_MASTER));
        assertEquals(List.of("c1"), member.members());
    }

    private Connection join(String clientId) {
        return new Connection(V4_9_8).join(clientId, PUSH, CLUSTERING, "A", "B");
    }

    private void assertUndisturbed(Connection member) {
        sessions.elected();
        assertFalse(isReminded(member));
        assertWithheld(member);
    }

    /** A client keeps its queues while a new master withholds the member list. */
    private static void assertWithheld(Connection member) {
        assertThrows(WireException.class, member::members);
    }

    private boolean isReminded(Connection member) {
        member.rebalances = 0;
        nowNs += TimeUnit.SECONDS.toNanos(1);
        sessions.restartLostPulls();
        return member.rebalances > 0;
    }

    @Override
    public long wallMs() {
        return 0;
    }

    @Override
    public long monotonicNs() {
        return nowNs;
    }

    /** The broker's end of a connection from a Java client with a protocol version. */
    private final class Connection implements RemotingChannel {
        private final int version;
        private final Map<Class<?>, Object> attributes = new HashMap<>();
        private final List<Runnable> closeListeners = new ArrayList<>();
        private byte[] responseBody = new byte[0];
        private boolean isOpen = true;
        private int rebalances;

        Connection(int version) {
            this.version = version;
        }

        Connection join(String clientId, String type, String model, String... topics) {
            processor.heartbeat(this, heartbeat(clientId, type, model, topics));
            return this;
        }

        RemotingCommand heartbeat(String clientId, String type, String model, String... topics) {
            List<SubscriptionData> subscriptions =
                    Stream.of(topics)
                            .map(topic -> SubscriptionData.of(topic, "*", "TAG", 1))
                            .toList();
            ConsumerData consumer =
                    new ConsumerData("g", type, model, "CONSUME_FROM_LAST_OFFSET", subscriptions);
            return request()
                    .withBody(new HeartbeatData(clientId, List.of(), List.of(consumer)).encode());
        }

        List<String> members() {
            processor.consumerIds(this, request().add("consumerGroup", "g"));
            return NameList.consumers(responseBody);
        }

        /** Only a decoded request can have another client's version. */
        RemotingCommand request() {
            byte[] header =
                    ("{\"code\":0,\"language\":\"JAVA\",\"version\":" + version + "}")
                            .getBytes(StandardCharsets.UTF_8);
            ByteBuf frame = Unpooled.buffer().writeInt(header.length).writeBytes(header);
            try {
                return FrameCodec.decode(frame, frame.readableBytes());
            } finally {
                frame.release();
            }
        }

        @Override
        public void respond(RemotingCommand response) {
            responseBody = response.bodyBytes();
        }

        @Override
        public void sendOneWay(RemotingCommand request) {
            assertEquals(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, request.code());
            rebalances++;
        }

        @Override
        public CompletableFuture<RemotingCommand> call(RemotingCommand request, long timeoutMs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public InetSocketAddress remoteAddress() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        }

        @Override
        public InetSocketAddress localAddress() {
            return remoteAddress();
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        @Override
        public boolean isWritable() {
            return isOpen;
        }

        @Override
        public void pauseReading() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void resumeReading() {
            throw new UnsupportedOperationException();
        }

        @Override
        public <T> @Nullable T attribute(Class<T> type) {
            return type.cast(attributes.get(type));
        }

        @Override
        public <T> void attach(Class<T> type, T value) {
            attributes.put(type, value);
        }

        @Override
        public void onClose(Runnable listener) {
            closeListeners.add(listener);
        }

        @Override
        public void close() {
            isOpen = false;
            closeListeners.forEach(Runnable::run);
        }
    }
}
