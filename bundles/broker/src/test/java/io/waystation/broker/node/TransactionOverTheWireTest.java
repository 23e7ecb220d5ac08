package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.messages;
import static io.waystation.broker.node.BrokerFixture.property;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.message.SysFlag;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Tests half messages, their commit and rollback, and transaction checks over the wire protocol.
 */
final class TransactionOverTheWireTest {
    private static final String KEY = "7F0000010000000000000000000000AB";

    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    @Test
    void halfMessageResponseCarriesItsPosition() throws Exception {
        SendResponseHeader sent = sendHalf("a");
        assertEquals(KEY, sent.transactionId());
        assertEquals(OffsetMessageId.decode(sent.messageId()).physicalOffset(), sent.queueOffset());
        assertCode(19, client.call(pull("g", "T", 1, 0)));
        assertCode(
                1,
                client.call(
                        RemotingCommand.request(RequestCode.VIEW_MESSAGE_BY_ID)
                                .add("offset", sent.queueOffset())));
    }

    @Test
    void commitRemovesTransactionProperty() throws Exception {
        SendResponseHeader sent = sendHalf("a");
        assertCode(0, client.call(end(sent.queueOffset(), SysFlag.TRANSACTION_COMMIT)));
        StoredMessage message = messages(client.call(pull("g", "T", 1, 0))).getFirst();
        assertNull(message.property("TRAN_MSG"));
        assertEquals("producers", message.property("PGROUP"));
        assertEquals(KEY, message.property("UNIQ_KEY"));
        assertEquals(sent.queueOffset(), message.preparedTransactionOffset());
        assertEquals(SysFlag.TRANSACTION_COMMIT, message.sysFlag() & SysFlag.TRANSACTION_MASK);
    }

    /**
     * Under the {@code async} strategy, a failover can lose a half message. The new master can then
     * store a different half message at the same log position.
     */
    @Test
    void theOutcomeOfALostHalfMessageDoesNotEndItsSuccessor() throws Exception {
        long position = sendHalf("successor").queueOffset();
        for (int outcome : List.of(SysFlag.TRANSACTION_COMMIT, SysFlag.TRANSACTION_ROLLBACK)) {
            RemotingCommand ofLost = end(position, outcome);
            ofLost.remove("msgId").add("msgId", "7F0000010000000000000000000000AA");
            assertCode(604, client.call(ofLost));
        }
        assertCode(19, client.call(pull("g", "T", 1, 0)));

        RemotingCommand byTransactionId = end(position, SysFlag.TRANSACTION_COMMIT);
        byTransactionId.remove("msgId").add("msgId", "other").add("transactionId", KEY);
        assertCode(0, client.call(byTransactionId));
        assertEquals(1, messages(client.call(pull("g", "T", 1, 0))).size());
    }

    @Test
    void rejectsInvalidEndTransactionRequests() throws Exception {
        long position = sendHalf("a").queueOffset();
        assertCode(1, client.call(end(position, 4)));
        RemotingCommand otherOffset = end(position, SysFlag.TRANSACTION_COMMIT);
        otherOffset.remove("tranStateTableOffset").add("tranStateTableOffset", position + 1);
        assertCode(1, client.call(otherOffset));
        RemotingCommand otherGroup = end(position, SysFlag.TRANSACTION_COMMIT);
        otherGroup.remove("producerGroup").add("producerGroup", "others");
        assertCode(1, client.call(otherGroup));
        assertCode(0, client.call(end(position, SysFlag.TRANSACTION_NONE)));
        assertCode(0, client.call(end(position, SysFlag.TRANSACTION_ROLLBACK)));
        assertCode(604, client.call(end(position, SysFlag.TRANSACTION_COMMIT)));
        assertCode(19, client.call(pull("g", "T", 1, 0)));
    }

    @Test
    void checksWithProducerThatSentNoHeartbeat() throws Exception {
        long position = sendHalf("a").queueOffset();
        RemotingCommand check = nextPushedRequest();
        assertEquals(RequestCode.CHECK_TRANSACTION_STATE, check.code());
        assertEquals(position, check.requiredLong("tranStateTableOffset"));
        assertEquals(position, check.requiredLong("commitLogOffset"));
        assertEquals(KEY, check.requiredText("transactionId"));
        assertEquals(KEY, check.requiredText("msgId"));
        assertEquals("broker-a", check.requiredText("bname"));
        assertEquals(
                position,
                OffsetMessageId.decode(check.requiredText("offsetMsgId")).physicalOffset());
        StoredMessage message = new StoredMessage().wrap(ByteBuffer.wrap(check.bodyBytes()), 0);
        check.release();
        assertEquals("T", message.topic());
        assertEquals(1, message.queueId());
        assertEquals("producers", message.property("PGROUP"));
        RemotingCommand answer = end(position, SysFlag.TRANSACTION_COMMIT);
        assertCode(0, client.call(answer.add("fromTransactionCheck", true)));
        assertEquals(List.of("a"), bodies(client.call(pull("g", "T", 1, 0))));
    }

    @Test
    void checksWithAnotherProducerAfterSenderDisconnects() throws Exception {
        sendHalf("a");
        Client other = fixture.client();
        assertCode(0, other.call(BrokerFixture.heartbeat("c2", "g", "T", "*")));
        client.channel().close();
        RemotingCommand check = null;
        while (check == null || check.code() != RequestCode.CHECK_TRANSACTION_STATE) {
            check = other.pushed().poll(BrokerFixture.WAIT_S, TimeUnit.SECONDS);
            assertNotNull(check, "asked in time");
            check.release();
        }
    }

    @Test
    void immunityDelaysTransactionCheck() throws Exception {
        String properties = property("CHECK_IMMUNITY_TIME_IN_SECONDS", "1");
        long sentMs = System.currentTimeMillis();
        half("a", properties);
        nextPushedRequest().release();
        long checkedMs = System.currentTimeMillis();
        assertEquals(true, checkedMs - sentMs >= 1_000, "asked after " + (checkedMs - sentMs));
    }

    @Test
    void rejectsInvalidHalfMessages() throws Exception {
        String half = property("TRAN_MSG", "true");
        assertCode(13, client.call(send("T", 0, "a", half + property("DELAY", "1"))));
        assertCode(
                13,
                client.call(
                        send(
                                "T",
                                0,
                                "a",
                                half + property("CHECK_IMMUNITY_TIME_IN_SECONDS", "long"))));
    }

    private RemotingCommand nextPushedRequest() throws Exception {
        return Objects.requireNonNull(
                client.pushed().poll(BrokerFixture.WAIT_S, TimeUnit.SECONDS), "asked in time");
    }

    private SendResponseHeader sendHalf(String body) throws Exception {
        return half(body, "");
    }

    private SendResponseHeader half(String body, String more) throws Exception {
        String properties = property("TRAN_MSG", "true") + property("UNIQ_KEY", KEY) + more;
        RemotingCommand request = send("T", 1, body, properties);
        request.remove("f").add("f", SysFlag.TRANSACTION_PREPARED);
        RemotingCommand response = client.call(request);
        assertCode(0, response);
        return SendResponseHeader.decode(response);
    }

    private static RemotingCommand end(long position, int outcome) {
        return RemotingCommand.request(RequestCode.END_TRANSACTION)
                .add("topic", "T")
                .add("producerGroup", "producers")
                .add("tranStateTableOffset", position)
                .add("commitLogOffset", position)
                .add("commitOrRollback", outcome)
                .add("msgId", KEY);
    }
}
