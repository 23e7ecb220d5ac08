package io.waystation.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.wire.body.BatchAck;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.MessageRequestMode;
import io.waystation.wire.body.QueryAssignmentRequest;
import io.waystation.wire.body.QueryAssignmentResponse;
import io.waystation.wire.header.PopResponseHeader;
import io.waystation.wire.message.MessageFormatException;
import io.waystation.wire.message.PopCheck;

import org.apache.rocketmq.common.message.MessageQueueAssignment;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.body.BatchAckMessageRequestBody;
import org.apache.rocketmq.remoting.protocol.body.QueryAssignmentRequestBody;
import org.apache.rocketmq.remoting.protocol.body.QueryAssignmentResponseBody;
import org.apache.rocketmq.remoting.protocol.body.SetMessageRequestModeRequestBody;
import org.apache.rocketmq.remoting.protocol.header.ExtraInfoUtil;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.Test;

import java.util.BitSet;
import java.util.List;
import java.util.Map;

/** Tests POP bodies, header fields and receipts against the classes of RocketMQ 5.5.0. */
final class PopProtocolTest {

    @Test
    void receiptsMatchRocketMqFormat() {
        String theirs = ExtraInfoUtil.buildExtraInfo(3, 1_700, 60_000, 0, "T", "b", 2, 5);
        PopCheck check = PopCheck.decode(theirs);
        assertEquals(3, check.startOffset());
        assertEquals(1_700, check.popTimeMs());
        assertEquals(60_000, check.invisibleMs());
        assertEquals(0, check.reviveQueue());
        assertEquals(PopCheck.NORMAL, check.retryMark());
        assertEquals("b", check.brokerName());
        assertEquals(2, check.queueId());
        assertEquals(5, check.offset());
        String ours = new PopCheck(1_700, 60_000, 999, PopCheck.RETRY, "b", 2).at(3, 5).encode();
        assertEquals(
                ExtraInfoUtil.buildExtraInfo(3, 1_700, 60_000, 999, "%RETRY%g_T", "b", 2, 5), ours);
        assertEquals("%RETRY%g_T", ExtraInfoUtil.getRealTopic(ExtraInfoUtil.split(ours), "T", "g"));
    }

    @Test
    void rejectsMalformedReceipt() {
        for (String text : List.of("", "1 2 3", "1 2 3 4 0 b 6 7 8 9", "1 x 3 4 0 b 6 7")) {
            assertThrows(MessageFormatException.class, () -> PopCheck.decode(text), text);
        }
    }

    @Test
    void rocketMqDecodesOffsets() {
        RemotingCommand response = RemotingCommand.request(0).response(0);
        PopResponseHeader.write(response, 1_700, 60_000, 0);
        PopResponseHeader.writeRest(response, 9);
        PopResponseHeader.writeOffsets(
                response,
                List.of(
                        new PopResponseHeader.Offsets(PopCheck.NORMAL, 2, List.of(5L, 7L)),
                        new PopResponseHeader.Offsets(PopCheck.RETRY, 0, List.of(1L))),
                "0 qo2%5 3");
        PopResponseHeader header = PopResponseHeader.decode(response);
        assertEquals(1_700, header.popTimeMs());
        assertEquals(60_000, header.invisibleMs());
        assertEquals(0, header.reviveQueue());
        assertEquals(9, header.rest());
        Map<String, Long> starts = ExtraInfoUtil.parseStartOffsetInfo(header.startOffsets());
        assertEquals(Map.of("0@2", 5L, "1@0", 1L), starts);
        Map<String, List<Long>> offsets = ExtraInfoUtil.parseMsgOffsetInfo(header.offsets());
        assertEquals(Map.of("0@2", List.of(5L, 7L), "1@0", List.of(1L)), offsets);
        Map<String, Integer> attempts = ExtraInfoUtil.parseOrderCountInfo(header.attempts());
        assertEquals(3, attempts.get(ExtraInfoUtil.getQueueOffsetMapKey("T", 2, 5)));
    }

    @Test
    void decodesRocketMqBatchAck() {
        org.apache.rocketmq.remoting.protocol.body.BatchAck ack =
                new org.apache.rocketmq.remoting.protocol.body.BatchAck();
        ack.setConsumerGroup("g");
        ack.setTopic("T");
        ack.setRetry("1");
        ack.setStartOffset(100);
        ack.setQueueId(3);
        ack.setPopTime(1_700);
        ack.setInvisibleTime(60_000);
        BitSet bits = new BitSet();
        bits.set(0);
        bits.set(17);
        ack.setBitSet(bits);
        BatchAckMessageRequestBody theirs = new BatchAckMessageRequestBody();
        theirs.setBrokerName("b");
        theirs.setAcks(List.of(ack));
        BatchAck ours = BatchAck.decode(theirs.encode()).get(0);
        assertEquals("g", ours.consumerGroup());
        assertEquals("T", ours.topic());
        assertEquals(PopCheck.RETRY, ours.retryMark());
        assertEquals(3, ours.queueId());
        assertEquals(1_700, ours.popTimeMs());
        assertEquals(2, ours.count());
        assertArrayEquals(new long[] {100, 117}, ours.offsets());
    }

    @Test
    void decodesRocketMqAssignmentAndModeRequests() {
        QueryAssignmentRequestBody theirs = new QueryAssignmentRequestBody();
        theirs.setTopic("T");
        theirs.setConsumerGroup("g");
        theirs.setClientId("c");
        theirs.setStrategyName("AVG");
        theirs.setMessageModel(MessageModel.BROADCASTING);
        QueryAssignmentRequest ours = QueryAssignmentRequest.decode(theirs.encode());
        assertEquals("T", ours.topic());
        assertEquals("g", ours.consumerGroup());
        assertEquals("c", ours.clientId());
        assertEquals("AVG", ours.strategyName());
        assertEquals("BROADCASTING", ours.messageModel());

        SetMessageRequestModeRequestBody mode = new SetMessageRequestModeRequestBody();
        mode.setTopic("T");
        mode.setConsumerGroup("g");
        mode.setMode(org.apache.rocketmq.common.message.MessageRequestMode.POP);
        mode.setPopShareQueueNum(2);
        MessageRequestMode read = MessageRequestMode.decode(mode.encode());
        assertEquals("T", read.topic());
        assertEquals("g", read.consumerGroup());
        assertEquals("POP", read.mode());
        assertEquals(2, read.popShareQueueNum());
    }

    @Test
    void rocketMqDecodesAssignments() {
        byte[] ours =
                new QueryAssignmentResponse(List.of(new MessageQueue("T", "b", -1)), true).encode();
        QueryAssignmentResponseBody theirs =
                RemotingSerializable.decode(ours, QueryAssignmentResponseBody.class);
        MessageQueueAssignment only = theirs.getMessageQueueAssignments().iterator().next();
        assertEquals(
                new org.apache.rocketmq.common.message.MessageQueue("T", "b", -1),
                only.getMessageQueue());
        assertEquals(org.apache.rocketmq.common.message.MessageRequestMode.POP, only.getMode());
        QueryAssignmentResponseBody unknown =
                RemotingSerializable.decode(
                        QueryAssignmentResponse.encodeUnknown(), QueryAssignmentResponseBody.class);
        assertNull(unknown.getMessageQueueAssignments());
    }
}
