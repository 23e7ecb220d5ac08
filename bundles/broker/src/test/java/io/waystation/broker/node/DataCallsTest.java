package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.call;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.internal.call.CallCodec;
import io.waystation.internal.call.DeadLetterCalls;
import io.waystation.internal.call.DeadLetterCalls.Queue;
import io.waystation.internal.call.DeadLetterCalls.Range;
import io.waystation.internal.call.DeletedObject;
import io.waystation.internal.call.DeletionCalls;
import io.waystation.internal.call.None;
import io.waystation.internal.call.PolicyCalls;
import io.waystation.internal.call.PolicyCalls.Policies;
import io.waystation.internal.call.RetentionCalls;
import io.waystation.internal.call.ScheduledCalls;
import io.waystation.internal.call.ScheduledCalls.Scan;
import io.waystation.internal.call.TopicCalls;
import io.waystation.internal.call.TopicName;
import io.waystation.internal.call.TransactionCalls;
import io.waystation.internal.call.TransactionCalls.Selection;
import io.waystation.internal.call.TransactionCalls.State;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tests the calls for retention, deletions, pending messages and dead letters at a broker's port.
 */
public final class DataCallsTest {
    private static final TopicName TOPIC = new TopicName("T");
    private static final Policies POLICIES =
            new Policies(List.of(TopicPolicy.parse("T", "age=30d")));
    private static final Scan SCHEDULED = new Scan("T", 0, 9);
    private static final Selection OPEN = new Selection("P", Set.of(State.OPEN), 0, Long.MAX_VALUE);
    private static final Range LETTER = new Range(new Queue("G", 0), 0, 1);

    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    /** Policies without the checks of {@link Policies}. */
    public record Unchecked(List<TopicPolicy> all) {}

    @BeforeEach
    void storeMessages() throws Exception {
        assertCode(0, client.call(send("T", 0, "body", "")));
        assertCode(
                0,
                client.call(
                        RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                                .add("topic", "%DLQ%G")
                                .add("defaultTopic", "TBW102")
                                .add("readQueueNums", 1)
                                .add("writeQueueNums", 1)
                                .add("perm", 6)));
        assertCode(0, client.call(send("%DLQ%G", 0, "letter", "")));
        fixture.audited.clear();
    }

    @Test
    void auditsNoRead() throws Exception {
        client.ask(TopicCalls.STATES, None.NONE);
        client.ask(TopicCalls.SUMMARY, TOPIC);
        client.ask(TopicCalls.STORAGE, new TopicCalls.Holdings("", 10));
        client.ask(RetentionCalls.STATUS, None.NONE);
        client.ask(
                RetentionCalls.PREVIEW_LIMITS,
                new RetentionCalls.Limits(Map.of("retentionHours", "1")));
        client.ask(RetentionCalls.REMOVALS, TOPIC);
        client.ask(PolicyCalls.LIST, None.NONE);
        client.ask(PolicyCalls.PREVIEW, POLICIES);
        client.ask(PolicyCalls.PREVIEW_PURGE, TOPIC);
        client.ask(ScheduledCalls.LIST, SCHEDULED);
        client.ask(TransactionCalls.LIST, OPEN);
        client.ask(DeletionCalls.LIST, None.NONE);
        client.ask(DeadLetterCalls.COUNT, None.NONE);
        client.ask(DeadLetterCalls.PENDING, LETTER.queue());
        client.ask(DeadLetterCalls.PREVIEW, LETTER);

        assertEquals(List.of(), fixture.audited);
    }

    @Test
    void auditsEveryChange() throws Exception {
        client.ask(RetentionCalls.RELEASE, new RetentionCalls.Release(0, "ann"));
        client.ask(RetentionCalls.RESUME, new RetentionCalls.Resume());
        client.ask(RetentionCalls.CONFIRM, new RetentionCalls.Confirm());
        client.ask(PolicyCalls.REPLACE, new PolicyCalls.Replace(POLICIES, 5, "ann"));
        client.ask(PolicyCalls.PURGE, new PolicyCalls.Purge("T", 0, "ann", true));
        client.ask(ScheduledCalls.DISCARD, new ScheduledCalls.Discard(SCHEDULED, "ann"));
        client.ask(TransactionCalls.END, new TransactionCalls.End(OPEN, false));
        client.ask(DeadLetterCalls.REDELIVER, new DeadLetterCalls.Redeliver(LETTER, true));
        client.ask(DeadLetterCalls.MARK, new DeadLetterCalls.Mark(LETTER));
        client.call(call(DeletionCalls.UNDELETE, new DeletionCalls.Undelete(7)));

        assertEquals(
                List.of(
                        "CONTROL_RETENTION  action=release position=0",
                        "CONTROL_RETENTION  action=resume",
                        "CONTROL_RETENTION  action=confirm",
                        "CONTROL_RETENTION T action=setPolicy policy=age=30d",
                        "CONTROL_RETENTION T action=purge position=0 permanent",
                        "CONTROL_RETENTION T action=discardScheduled position=9",
                        "CONTROL_RETENTION P action=transactions decision=DISCARD",
                        "REDELIVER_DEAD_LETTERS G queueId=0 offset=0 endOffset=1",
                        "MARK_DEAD_LETTERS G queueId=0 offset=0 endOffset=1",
                        "UNDELETE  position=7"),
                fixture.audited.stream()
                        .map(each -> String.join(" ", each.action(), each.target(), each.details()))
                        .map(line -> line.replace(" brokerGroup=broker-a", ""))
                        .toList());
    }

    @Test
    void refusesALimitThatTheLogCouldNotReadBack() throws Exception {
        Unchecked oneMillisecond =
                new Unchecked(List.of(new TopicPolicy("T", 1L, null, null, null)));
        RemotingCommand request =
                RemotingCommand.request(WaystationRequestCode.CALL)
                        .add(WaystationRequestCode.CALL_FIELD, PolicyCalls.PREVIEW.name())
                        .withBody(CallCodec.encode(oneMillisecond));

        assertCode(ResponseCode.INVALID_PARAMETER, client.call(request));
    }

    @Test
    void undeletesNothingIntoAGroupThatIsBeingDeleted() throws Exception {
        assertCode(
                0,
                client.call(
                        RemotingCommand.request(RequestCode.DELETE_TOPIC_IN_BROKER)
                                .add("topic", "T")));
        DeletedObject deleted = client.ask(DeletionCalls.LIST, None.NONE).objects().getFirst();
        DeletionCalls.Undelete undelete =
                new DeletionCalls.Undelete(deleted.positions().get("broker-a"));

        fixture.isDraining = true;
        assertCode(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                client.call(call(DeletionCalls.UNDELETE, undelete)));
        assertEquals(List.of(deleted), client.ask(DeletionCalls.LIST, None.NONE).objects());

        fixture.isDraining = false;
        client.ask(DeletionCalls.UNDELETE, undelete);
    }
}
