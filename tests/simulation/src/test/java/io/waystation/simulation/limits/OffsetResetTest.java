package io.waystation.simulation.limits;

import static io.waystation.simulation.limits.Requests.bodies;
import static io.waystation.simulation.limits.Requests.createTopic;
import static io.waystation.simulation.limits.Requests.fromClient;
import static io.waystation.simulation.limits.Requests.onQueue;
import static io.waystation.simulation.limits.Requests.pull;
import static io.waystation.simulation.limits.Requests.reset;
import static io.waystation.simulation.limits.Requests.send;
import static io.waystation.simulation.limits.Requests.with;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.call.HeadCalls;
import io.waystation.wire.Language;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.SubscriptionData;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Tests how an offset reset reaches running consumers. */
final class OffsetResetTest {
    private OneBroker broker;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new OneBroker(directory);
        broker.ok(send("T", "a", ""));
        broker.ok(send("T", "b", ""));
        broker.ok(commit(2));
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void redirectsAWaitingPullAndIgnoresStaleCommits() {
        broker.ok(member("CONSUME_ACTIVELY", "CLUSTERING"));
        var waiting =
                broker.start(
                        with(
                                with(pull("g", "T", 0, 2), "sysFlag", 6),
                                "suspendTimeoutMillis",
                                60_000));

        broker.ok(reset("g", "T", 0));
        assertEquals(ResponseCode.PULL_OFFSET_MOVED, waiting.join().code());
        assertEquals(0, waiting.join().requiredLong("nextBeginOffset"));
        broker.ok(commit(2));
        assertEquals(0, committed());
        assertEquals(List.of("a", "b"), bodies(broker.ok(pull("g", "T", 0, 0))));
        broker.ok(commit(2));
        assertEquals(2, committed());
    }

    @Test
    void redirectsAConsumerThatHasSentNoHeartbeatOnce() {
        broker.ok(reset("g", "T", 0));
        broker.expect(ResponseCode.PULL_OFFSET_MOVED, pull("g", "T", 0, 1));
        assertEquals(List.of("b"), bodies(broker.ok(pull("g", "T", 0, 1))));
    }

    @Test
    void aMemberThatHasPulledToTheTargetMustDropItsBuffer() {
        broker.ok(member("CONSUME_ACTIVELY", "CLUSTERING"));
        broker.ok(reset("g", "T", -1));
        broker.expect(ResponseCode.PULL_OFFSET_MOVED, pull("g", "T", 0, 2));
    }

    @Test
    void aCppConsumerGetsStandardJson() {
        broker.ok(fromClient(Language.number("CPP"), 333, member("1", "1")));
        broker.ok(reset("g", "T", 0));
        broker.await("the reset", () -> !broker.resets.isEmpty());
        assertEquals(
                "{'offsetTable':[{'brokerName':'broker-a','queueId':0,'topic':'T','offset':0}]}",
                broker.resets.remove().replace('"', '\''));
    }

    @Test
    void aBroadcastingConsumerReadsAnAddedQueueFromItsStart() {
        broker.ok(member("CONSUME_PASSIVELY", "BROADCASTING"));
        broker.ok(createTopic("T", 2, 2));
        broker.ok(with(send("T", "early", ""), "queueId", 1));

        RemotingCommand redirect =
                broker.expect(ResponseCode.PULL_RETRY_IMMEDIATELY, pull("g", "T", 1, 1));
        assertEquals(
                List.of("early"),
                bodies(broker.ok(pull("g", "T", 1, redirect.requiredLong("nextBeginOffset")))));
        broker.ok(createTopic("T", 1, 1).add(WaystationRequestCode.ACCEPT_LOSS_FIELD, true));
        broker.ok(createTopic("T", 2, 2));
        broker.expect(ResponseCode.PULL_NOT_FOUND, pull("g", "T", 1, 1));
        broker.expect(ResponseCode.PULL_NOT_FOUND, pull("g", "T", 0, 2));
    }

    @Test
    void theNextMasterEnforcesAResetThatWasNotAdopted() {
        broker.ok(member("CONSUME_ACTIVELY", "CLUSTERING"));
        broker.ok(reset("g", "T", 0));
        restart();

        broker.ok(commit(2));
        assertEquals(0, committed());
        broker.expect(ResponseCode.PULL_OFFSET_MOVED, pull("g", "T", 0, 2));
        assertEquals(List.of("a", "b"), bodies(broker.ok(pull("g", "T", 0, 0))));
        broker.ok(commit(2));
        assertEquals(2, committed());
    }

    @Test
    void theNextMasterUnblocksAConsumerThatHoldsOnlyTheSkippedMessage() {
        skipFirstMessageAndRestart();

        broker.expect(ResponseCode.PULL_OFFSET_MOVED, pull("g", "T", 0, 1));
        broker.ok(commit(0));
        assertEquals(1, committed());
        assertEquals(List.of("b"), bodies(broker.ok(pull("g", "T", 0, 1))));
    }

    @Test
    @Tag("full")
    @Tag("simulation")
    void theNextMasterUnblocksAConsumerThatHasStoppedPulling() {
        skipFirstMessageAndRestart();

        broker.ok(commit(0));
        broker.await("the reset", () -> !broker.resets.isEmpty());
        broker.ok(commit(1));
        broker.ok(commit(2));
        assertEquals(2, committed());
    }

    private void skipFirstMessageAndRestart() {
        broker.ok(commit(0));
        broker.ok(member("CONSUME_PASSIVELY", "CLUSTERING"));
        broker.ok(Requests.call(HeadCalls.SKIP, new HeadCalls.Skip("g", "T", 0, 0)));
        restart();
        broker.ok(member("CONSUME_PASSIVELY", "CLUSTERING"));
    }

    @Test
    void theNextMasterDoesNotRepeatAnAdoptedReset() {
        broker.ok(member("CONSUME_ACTIVELY", "CLUSTERING"));
        broker.ok(reset("g", "T", 0));
        broker.expect(ResponseCode.PULL_OFFSET_MOVED, pull("g", "T", 0, 2));
        broker.ok(pull("g", "T", 0, 0));
        restart();

        assertEquals(List.of("b"), bodies(broker.ok(pull("g", "T", 0, 1))));
    }

    private void restart() {
        broker.reopen();
        broker.attach();
        // This send blocks until the new master is fully initialized.
        broker.ok(send("Other", "a", ""));
    }

    private long committed() {
        return broker.ok(onQueue(RequestCode.QUERY_CONSUMER_OFFSET, "g", "T", 0))
                .requiredLong("offset");
    }

    private static RemotingCommand commit(long offset) {
        return onQueue(RequestCode.UPDATE_CONSUMER_OFFSET, "g", "T", 0).add("commitOffset", offset);
    }

    private static RemotingCommand member(String type, String model) {
        ConsumerData consumer =
                new ConsumerData(
                        "g",
                        type,
                        model,
                        "CONSUME_FROM_LAST_OFFSET",
                        List.of(SubscriptionData.of("T", "*", "TAG", 1)));
        return RemotingCommand.request(RequestCode.HEART_BEAT)
                .withBody(new HeartbeatData("c", List.of(), List.of(consumer)).encode());
    }
}
