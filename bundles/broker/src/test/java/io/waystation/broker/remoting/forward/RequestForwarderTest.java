package io.waystation.broker.remoting.forward;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.heartbeat;
import static io.waystation.broker.node.BrokerFixture.property;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.BrokerFixture;
import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permissions;
import io.waystation.internal.access.RateLimit;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.message.SysFlag;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Tests requests that reach a former master after another replica has taken over. */
final class RequestForwarderTest {
    private static final Permissions NONE = new Permissions(Map.of());
    private static final AccessRules ONLY_ANN =
            new AccessRules(
                    true,
                    Map.of("ann", new ClientRights("ann", "secret-of-ann", true, NONE, NONE)));
    private static final String HALF =
            property("TRAN_MSG", "true") + property("PGROUP", "producers");

    @RegisterExtension final BrokerFixture old = new BrokerFixture();
    @RegisterExtension final BrokerFixture master = new BrokerFixture();
    private final Client client = old.client();

    @BeforeEach
    void handOver() {
        depose(old);
        follow(old, master.broker.endpoint());
    }

    private static void depose(BrokerFixture replica) {
        replica.detach();
        while (replica.routes.hasBroker()) {
            Thread.onSpinWait();
        }
    }

    /** Publishes the master's address in a replica's route table. */
    private static void follow(BrokerFixture replica, String address) {
        publish(replica, address, BrokerOptions.Replicas.MASTER_ID);
    }

    private static void publish(BrokerFixture replica, String address, long brokerId) {
        replica.routes.publish(
                new BrokerRoute(
                        "DefaultCluster",
                        new GroupName("broker-a"),
                        new NodeId("node-2"),
                        "default",
                        brokerId,
                        address,
                        Term.NONE));
    }

    @Test
    void forwardsSendsInOrder() throws Exception {
        List<CompletableFuture<RemotingCommand>> responses = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            responses.add(client.start(send("T", 0, "m" + i, "")));
        }
        client.channel().sendOneWay(send("T", 0, "m30", ""));
        for (CompletableFuture<RemotingCommand> response : responses) {
            assertCode(ResponseCode.SUCCESS, response.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS));
        }
        assertCode(ResponseCode.SUCCESS, client.call(send("T", 0, "m31", "")));
        assertEquals(
                IntStream.range(0, 32).mapToObj(i -> "m" + i).toList(),
                bodies(master.client().call(pull("g", "T", 0, 0))));
    }

    @Test
    void slowsAOneWayProducerWithoutPausingTheConnectionToTheMaster() throws Exception {
        assertCode(ResponseCode.SUCCESS, client.call(send("T", 1, "creates the topic", "")));
        old.rateLimits = List.of(new RateLimit(RateLimit.Kind.SEND, "*", "T", 20));
        master.rateLimits = List.of(new RateLimit(RateLimit.Kind.SEND, "*", "T", 1));
        // A pause at the master would now last forever.
        CompletableFuture<Boolean> timersMayRun = master.blockTimers();
        try {
            Client consumer = master.client();
            long startNs = System.nanoTime();
            for (int i = 0; i < 28; i++) {
                client.channel().sendOneWay(send("T", 0, "m" + i, ""));
                assertEquals(
                        List.of("m" + i), bodies(consumer.call(pull("g", "T", 0, i, 0x6, "*"))));
            }
            assertTrue(System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(300));
        } finally {
            timersMayRun.complete(true);
        }
    }

    @Test
    void preservesSignatureWhenForwarding() throws Exception {
        old.rules = ONLY_ANN;
        master.rules = ONLY_ANN;
        assertCode(ResponseCode.SUCCESS, client.call(signed(send("T", 0, "m", ""))));
        assertCode(ResponseCode.NO_PERMISSION, client.call(send("T", 0, "m", "")));
    }

    @Test
    void doesNotForwardSendMarkedForMaster() throws Exception {
        assertCode(ResponseCode.SERVICE_NOT_AVAILABLE, client.call(direct()));
    }

    @Test
    void forwardsATransactionAndItsCheck() throws Exception {
        RemotingCommand stored = client.call(send("T", 0, "m", HALF));
        assertCode(ResponseCode.SUCCESS, stored);
        long position =
                pushed(client, RequestCode.CHECK_TRANSACTION_STATE).requiredLong("commitLogOffset");
        client.channel()
                .sendOneWay(
                        RemotingCommand.request(RequestCode.END_TRANSACTION)
                                .add("producerGroup", "producers")
                                .add("tranStateTableOffset", position)
                                .add("commitLogOffset", position)
                                .add("msgId", "id")
                                .add("commitOrRollback", SysFlag.TRANSACTION_COMMIT));
        assertEquals(List.of("m"), bodies(master.client().call(pull("g", "T", 0, 0, 0x6, "*"))));
    }

    @Test
    void deliversRepliesWhicheverClientHasRefreshed() throws Exception {
        Client refreshed = master.client();
        assertCode(ResponseCode.SUCCESS, client.call(send("T", 0, "?", replyTo("stale"))));
        assertReplyArrives(refreshed, client, "stale");
        assertCode(ResponseCode.SUCCESS, refreshed.call(send("T", 0, "?", replyTo("fresh"))));
        assertReplyArrives(client, refreshed, "fresh");
    }

    @Test
    void registersAnIdleRequesterWithTheSuccessorAsItsOwnUser() throws Exception {
        try (BrokerFixture leaving = new BrokerFixture()) {
            leaving.rules = ONLY_ANN;
            master.rules = ONLY_ANN;
            Client requester = leaving.client();
            assertCode(
                    ResponseCode.SUCCESS,
                    requester.call(signed(send("T", 0, "?", replyTo("idle")))));
            succeed(leaving);
            Client replier = master.client();
            awaitSuccess(
                    replier,
                    () ->
                            signed(
                                    RemotingCommand.request(
                                                    RequestCode.GET_PRODUCER_CONNECTION_LIST)
                                            .add("producerGroup", "producers")));
            assertReplyArrives(replier, requester, "idle");
        }
    }

    @Test
    void registersIdleConsumersWithTheSuccessorInTurns() throws Exception {
        try (BrokerFixture leaving = new BrokerFixture()) {
            List<String> groups = IntStream.range(0, 9).mapToObj(i -> "g" + i).toList();
            for (String group : groups) {
                assertCode(
                        ResponseCode.SUCCESS,
                        leaving.client().call(heartbeat(group, group, "T", "*")));
            }
            Client operator = master.client();
            long startNs = System.nanoTime();

            succeed(leaving);

            for (String group : groups) {
                awaitSuccess(
                        operator,
                        () ->
                                RemotingCommand.request(RequestCode.GET_CONSUMER_CONNECTION_LIST)
                                        .add("consumerGroup", group));
            }
            assertTrue(System.nanoTime() - startNs >= TimeUnit.SECONDS.toNanos(1));
        }
    }

    @Test
    void aConsumerContinuesAtAReplicaThatNoLongerFollowsTheLog() throws Exception {
        try (BrokerFixture leaving = new BrokerFixture()) {
            Client consumer = leaving.client();
            Client direct = master.client();
            assertCode(ResponseCode.SUCCESS, consumer.call(send("T", 1, "creates the topic", "")));
            assertCode(ResponseCode.SUCCESS, direct.call(send("T", 0, "m", "")));
            CompletableFuture<RemotingCommand> held =
                    consumer.start(pull("g", "T", 0, 0, 0x6, "*"));
            assertCode(ResponseCode.SUCCESS, consumer.call(heartbeat("c", "g", "T", "*")));
            succeed(leaving);

            assertCode(ResponseCode.PULL_NOT_FOUND, held.get(30, TimeUnit.SECONDS));
            assertEquals(List.of("m"), bodies(consumer.call(pull("g", "T", 0, 0, 0x2, ""))));
            assertCode(
                    ResponseCode.SUCCESS,
                    consumer.call(
                            offset(RequestCode.UPDATE_CONSUMER_OFFSET).add("commitOffset", 1)));
            assertEquals(
                    1,
                    direct.call(offset(RequestCode.QUERY_CONSUMER_OFFSET)).requiredLong("offset"));
            assertEquals(
                    1,
                    consumer.call(offset(RequestCode.QUERY_CONSUMER_OFFSET))
                            .requiredLong("offset"));
        }
    }

    @Test
    void aRelayedHeartbeatDoesNotReplaceTheClientsOwnConnection() throws Exception {
        Client direct = master.client();
        assertCode(ResponseCode.SUCCESS, direct.call(heartbeat("c", "g", "T", "*")));
        assertCode(ResponseCode.SUCCESS, client.call(heartbeat("c", "g", "T", "*")));
        assertCode(ResponseCode.SUCCESS, client.call(send("T", 0, "m", "")));
        assertReplyArrives(master.client(), direct, "c");
        direct.pushed().clear();
        assertCode(ResponseCode.SUCCESS, master.client().call(heartbeat("d", "g", "T", "*")));
        pushed(direct, RequestCode.NOTIFY_CONSUMER_IDS_CHANGED);
    }

    @Test
    void aPushConsumerIsServedBeforeItsHeartbeat() throws Exception {
        Client consumer = master.client();
        assertCode(ResponseCode.SUCCESS, consumer.call(heartbeat("c", "g", "T", "*")));
        assertCode(ResponseCode.SUCCESS, consumer.call(send("T", 0, "m", "")));
        assertCode(
                ResponseCode.SUCCESS,
                consumer.call(
                        RemotingCommand.request(RequestCode.UNREGISTER_CLIENT)
                                .add("clientID", "c")
                                .add("consumerGroup", "g")));

        assertEquals(List.of("m"), bodies(consumer.call(pull("g", "T", 0, 0, 0x2, ""))));
        assertCode(
                ResponseCode.SUBSCRIPTION_NOT_EXIST,
                consumer.call(
                        pull("g", "T", 0, 0, 0x2, "")
                                .remove("expressionType")
                                .add("expressionType", "SQL92")));
    }

    @Test
    void aLargeSendIsCompleteAfterARefusedAttempt() throws Exception {
        String body = "x".repeat(4_000_000);
        master.isDraining = true;
        CompletableFuture<RemotingCommand> response = client.start(send("T", 0, body, ""));
        assertCode(
                ResponseCode.TOPIC_NOT_EXIST,
                client.call(offset(RequestCode.UPDATE_CONSUMER_OFFSET).add("commitOffset", 1)));
        master.isDraining = false;
        assertCode(ResponseCode.SUCCESS, response.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS));
        assertEquals(
                body.length(),
                bodies(master.client().call(pull("g", "T", 0, 0))).getFirst().length());
    }

    @Test
    void aWaitingSendIsStoredHereWhenTheHandOverFails() throws Exception {
        master.startHandOver();
        publish(master, old.broker.endpoint(), 1);
        Client sender = master.client();
        CompletableFuture<RemotingCommand> response = sender.start(send("T", 0, "m", ""));
        sender.call(send("no such name", 0, "", ""));
        master.abandonHandOver();
        assertCode(ResponseCode.SUCCESS, response.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS));
    }

    private void succeed(BrokerFixture leaving) {
        follow(leaving, master.broker.endpoint());
        leaving.detach();
    }

    private static void assertReplyArrives(Client replier, Client requester, String id)
            throws Exception {
        RemotingCommand reply = RemotingCommand.request(RequestCode.SEND_REPLY_MESSAGE_V2);
        send("DefaultCluster_REPLY_TOPIC", 0, "", replyTo(id)).forEachField(reply::add);
        CompletableFuture<RemotingCommand> response = replier.start(signed(reply));
        requester
                .channel()
                .respond(
                        pushed(requester, RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT)
                                .response(ResponseCode.SUCCESS));
        assertCode(ResponseCode.SUCCESS, response.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS));
    }

    /** Waits for a request of the broker, skipping those with other codes. */
    private static RemotingCommand pushed(Client receiver, int code) throws InterruptedException {
        RemotingCommand request =
                Objects.requireNonNull(
                        receiver.pushed().poll(30, TimeUnit.SECONDS), RequestCode.describe(code));
        request.release();
        return request.code() == code ? request : pushed(receiver, code);
    }

    private static void awaitSuccess(Client caller, Supplier<RemotingCommand> request)
            throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        RemotingCommand response;
        do {
            response = caller.call(request.get());
            response.release();
        } while (response.code() != ResponseCode.SUCCESS && System.nanoTime() - deadlineNs < 0);
        assertCode(ResponseCode.SUCCESS, response);
    }

    private static RemotingCommand offset(int code) {
        return RemotingCommand.request(code)
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", 0);
    }

    private static String replyTo(String clientId) {
        return property("REPLY_TO_CLIENT", clientId);
    }

    private static RemotingCommand signed(RemotingCommand request) {
        new Credentials("ann", "secret-of-ann").sign(request);
        return request;
    }

    @Test
    void rejectsSendInForwardingLoop() throws Exception {
        depose(master);
        follow(master, old.broker.endpoint());
        assertCode(ResponseCode.SERVICE_NOT_AVAILABLE, client.call(send("T", 0, "m", "")));
    }

    @Test
    void sendDuringElectionWaitsForNewMaster() throws Exception {
        publish(old, master.broker.endpoint(), 1);
        CompletableFuture<RemotingCommand> response = client.start(send("T", 0, "m", ""));
        assertCode(ResponseCode.SERVICE_NOT_AVAILABLE, client.call(direct()));
        assertFalse(response.isDone());
        follow(old, master.broker.endpoint());
        assertCode(ResponseCode.SUCCESS, response.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS));
    }

    @Test
    void aSendDuringAHandOverGoesToTheSuccessor() throws Exception {
        try (BrokerFixture leaving = new BrokerFixture()) {
            Client sender = leaving.client();
            leaving.startHandOver();
            publish(leaving, master.broker.endpoint(), 1);

            CompletableFuture<RemotingCommand> response = sender.start(send("T", 0, "m", ""));
            // Requests on one connection are handled in order, so the response to this second
            // request proves that the broker has received the first.
            sender.call(send("no such name", 0, "", "").withRemark(SendRequestHeader.FOR_MASTER));
            follow(leaving, master.broker.endpoint());

            assertCode(ResponseCode.SUCCESS, response.get(10, TimeUnit.SECONDS));
            assertEquals(List.of("m"), bodies(master.client().call(pull("g", "T", 0, 0))));
        }
    }

    @Test
    void aPausedWriteResumesWhenTheHandOverFails() throws Exception {
        master.startHandOver();
        CompletableFuture<RemotingCommand> response = master.client().start(direct());
        assertThrows(TimeoutException.class, () -> response.get(100, TimeUnit.MILLISECONDS));

        master.abandonHandOver();

        assertCode(ResponseCode.SUCCESS, response.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS));
    }

    private static RemotingCommand direct() {
        return send("T", 0, "m", "").withRemark(SendRequestHeader.FOR_MASTER);
    }

    @Test
    void refusesWhileTheMasterCannotBeReachedAndTriesAgain() throws Exception {
        follow(old, "127.0.0.1:1");
        assertCode(ResponseCode.SERVICE_NOT_AVAILABLE, client.call(send("T", 0, "m", "")));
        follow(old, master.broker.endpoint());
        assertCode(ResponseCode.SUCCESS, client.call(send("T", 0, "m", "")));
    }
}
