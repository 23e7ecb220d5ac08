package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.SubscriptionData;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The requests with which RocketMQ's pull and lite pull consumers find their start. Each of two
 * queues has lost its first message, and has the one at offset 1.
 */
final class ReaderStartTest {
    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final BrokerFixture.Client client = fixture.client();

    @BeforeEach
    void loseTheFirstMessages() throws Exception {
        sendToBoth();
        long position = fixture.broker.status().appendedPosition();
        // A queue that is emptied would count as new.
        sendToBoth();
        awaitNextMillisecond();
        CompletableFuture<Boolean> trimmed = new CompletableFuture<>();
        Completion completion =
                new Completion() {
                    @Override
                    public void committed() {
                        trimmed.complete(true);
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        trimmed.completeExceptionally(new AssertionError(refusal));
                    }
                };
        fixture.broker.engine().retention().trim(position, completion);
        trimmed.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS);
    }

    @Test
    void aGroupThatHasCommittedInOneQueueStartsTheOtherAtItsFirstMessage() throws Exception {
        commitInFirstQueue();
        assertEquals(1, startOfSecondQueue());
    }

    @Test
    void aGroupContinuesWhereItFirstPulledAQueueInWhichItNeverCommitted() throws Exception {
        assertCode(ResponseCode.QUERY_NOT_FOUND, client.call(query()));
        assertCode(ResponseCode.PULL_NOT_FOUND, client.call(BrokerFixture.pull("g", "T", 1, 2)));
        commitInFirstQueue();
        sendToBoth();
        assertEquals(2, startOfSecondQueue());
    }

    @Test
    void aNewReaderThatChoosesTheEndSkipsOnlyWhatPrecededIt() throws Exception {
        assertCode(ResponseCode.QUERY_NOT_FOUND, client.call(query()));
        commitInFirstQueue();
        sendToBoth();
        assertCode(ResponseCode.QUERY_NOT_FOUND, client.call(query()));

        RemotingCommand response = client.call(BrokerFixture.pull("g", "T", 1, 3));

        assertCode(ResponseCode.PULL_RETRY_IMMEDIATELY, response);
        assertEquals(2, response.requiredLong("nextBeginOffset"));
        commitInFirstQueue();
        assertEquals(2, startOfSecondQueue());
    }

    @Test
    void aResetThatIsNotForcedSkipsNothingInAQueueWithoutAnOffset() throws Exception {
        commitInFirstQueue();
        RemotingCommand reset =
                RemotingCommand.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET)
                        .add("topic", "T")
                        .add("group", "g")
                        .add("timestamp", -1)
                        .add("isForce", false);
        assertCode(0, client.call(reset));
        assertEquals(1, startOfSecondQueue());
    }

    @Test
    void aPullFromTheEndIsSentBackToTheCreationOfItsGroup() throws Exception {
        createGroupAndSend();
        assertCode(0, client.call(BrokerFixture.heartbeat("c", "g", "T", "*")));
        assertCode(ResponseCode.QUERY_NOT_FOUND, client.call(query()));

        RemotingCommand response = client.call(BrokerFixture.pull("g", "T", 1, 3));

        assertCode(ResponseCode.PULL_RETRY_IMMEDIATELY, response);
        assertEquals(2, response.requiredLong("nextBeginOffset"));
        commitInFirstQueue();
        assertEquals(2, startOfSecondQueue());
    }

    @Test
    void aConsumerOfACreatedGroupCanStartEarlier() throws Exception {
        createGroupAndSend();
        assertCode(ResponseCode.QUERY_NOT_FOUND, client.call(query()));

        assertEquals(
                List.of("m", "after"),
                BrokerFixture.bodies(client.call(BrokerFixture.pull("g", "T", 1, 1))));
    }

    @Test
    void aConsumerOfACreatedGroupCanStartAtALaterTime() throws Exception {
        createGroupAndSend();
        ConsumerData timed =
                new ConsumerData(
                        "g",
                        "CONSUME_PASSIVELY",
                        "CLUSTERING",
                        "CONSUME_FROM_TIMESTAMP",
                        List.of(SubscriptionData.of("T", "*", "TAG", 1)));
        byte[] heartbeat = new HeartbeatData("c", List.of(), List.of(timed)).encode();
        assertCode(
                0,
                client.call(RemotingCommand.request(RequestCode.HEART_BEAT).withBody(heartbeat)));
        assertCode(ResponseCode.QUERY_NOT_FOUND, client.call(query()));

        assertCode(ResponseCode.PULL_NOT_FOUND, client.call(BrokerFixture.pull("g", "T", 1, 3)));
    }

    @Test
    void aPopFromTheEndStartsAtTheCreationOfItsGroup() throws Exception {
        createGroupAndSend();
        RemotingCommand pop =
                RemotingCommand.request(RequestCode.POP_MESSAGE)
                        .add("consumerGroup", "g")
                        .add("topic", "T")
                        .add("queueId", -1)
                        .add("maxMsgNums", 32)
                        .add("invisibleTime", 60_000)
                        .add("pollTime", 0)
                        .add("bornTime", 0)
                        .add("initMode", 1);

        assertEquals(List.of("after"), BrokerFixture.bodies(client.call(pop)));
    }

    private static void awaitNextMillisecond() {
        long lastSendMs = System.currentTimeMillis();
        while (System.currentTimeMillis() == lastSendMs) {
            Thread.onSpinWait();
        }
    }

    private void createGroupAndSend() throws Exception {
        awaitNextMillisecond();
        RemotingCommand create =
                RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                        .withBody("{\"groupName\":\"g\"}".getBytes(StandardCharsets.UTF_8));
        assertCode(0, client.call(create));
        assertCode(0, client.call(BrokerFixture.send("T", 1, "after", "")));
    }

    private void sendToBoth() throws Exception {
        assertCode(0, client.call(BrokerFixture.send("T", 0, "m", "")));
        assertCode(0, client.call(BrokerFixture.send("T", 1, "m", "")));
    }

    private void commitInFirstQueue() throws Exception {
        RemotingCommand commit =
                RemotingCommand.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                        .add("consumerGroup", "g")
                        .add("topic", "T")
                        .add("queueId", 0)
                        .add("commitOffset", 2);
        assertCode(0, client.call(commit));
    }

    private long startOfSecondQueue() throws Exception {
        RemotingCommand response = client.call(query());
        assertCode(0, response);
        return response.requiredLong("offset");
    }

    private static RemotingCommand query() {
        return RemotingCommand.request(RequestCode.QUERY_CONSUMER_OFFSET)
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", 1);
    }
}
