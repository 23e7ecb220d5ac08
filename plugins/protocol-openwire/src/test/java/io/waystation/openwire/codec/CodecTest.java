package io.waystation.openwire.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.waystation.openwire.message.Messages;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQMapMessage;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQObjectMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQStreamMessage;
import org.apache.activemq.command.ActiveMQTempQueue;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.BrokerInfo;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.TransactionInfo;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.DeflaterOutputStream;

/** Tests what the decoder makes of hostile and damaged frames. */
class CodecTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final long ALLOCATED_BYTES_MAX = 1 << 20;

    private final Codec codec = new Codec();

    /** Notices if the decoder creates it. */
    public static final class Gadget extends Exception {
        private static final long serialVersionUID = 1;
        static int created;

        public Gadget(String message) {
            super(message);
            count();
        }

        private static void count() {
            created++;
        }
    }

    @Test
    void mutatedFramesAreDecodedOrRefusedWithinAMemoryCap() throws Exception {
        SplittableRandom random = new SplittableRandom(1);
        List<byte[]> frames = new ArrayList<>();
        for (Command command : commands()) {
            frames.add(encode(command));
            decodeWhole(frames.getLast());
        }
        int refused = 0;
        for (int i = 0; i < 30_000; i++) {
            byte[] frame = mutate(frames.get(i % frames.size()), random);
            long before = THREADS.getCurrentThreadAllocatedBytes();
            try {
                decodeWhole(frame);
            } catch (IOException | ProtocolException expected) {
                refused++;
            }
            long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
            assertTrue(
                    allocated < ALLOCATED_BYTES_MAX,
                    () -> allocated + " bytes for " + HexFormat.of().formatHex(frame));
        }
        assertTrue(refused > 3_000 && refused < 27_000, refused + " frames were refused");
    }

    @Test
    void noExceptionClassThatAClientNamesIsInstantiated() throws Exception {
        MessageAck ack = new MessageAck();
        ack.setPoisonCause(new Gadget("why"));
        ActiveMQMessage nesting = new ActiveMQMessage();
        nesting.setDataStructure(new ExceptionResponse(ack.getPoisonCause()));
        int created = Gadget.created;
        assertEquals("why", ((MessageAck) decode(encode(ack), true)).getPoisonCause().getMessage());
        assertThrows(
                IOException.class,
                () -> decode(encode(new ExceptionResponse(ack.getPoisonCause())), true));
        assertThrows(IOException.class, () -> decode(encode(nesting), true));
        assertEquals(created, Gadget.created);
    }

    @Test
    void onlyTheLoginPrecedesOtherCommandsAndNoBrokerMayConnect() throws Exception {
        assertInstanceOf(
                ConnectionInfo.class,
                decode(encode(new ConnectionInfo(new ConnectionId("c"))), false));
        assertThrows(IOException.class, () -> decode(encode(new ActiveMQMessage()), false));
        assertEquals(
                "networks of brokers are not supported",
                assertThrows(IOException.class, () -> decode(encode(new BrokerInfo()), true))
                        .getMessage());
    }

    @Test
    void aBodyThatInflatesBeyondTheLimitIsRefused() throws Exception {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (DeflaterOutputStream out = new DeflaterOutputStream(compressed)) {
            out.write(new byte[QueueMessage.BODY_BYTES_MAX + 1]);
        }
        Message message = addressed(new ActiveMQObjectMessage());
        message.setContent(new ByteSequence(compressed.toByteArray()));
        message.setCompressed(true);
        assertEquals(
                ProtocolException.Reason.LIMIT_EXCEEDED,
                assertThrows(ProtocolException.class, () -> Messages.decode(message)).reason());
    }

    private static List<Command> commands() throws Exception {
        ActiveMQTextMessage text = addressed(new ActiveMQTextMessage());
        text.setText("text é 中");
        text.setProperty("bytes", new byte[] {1, 2});
        ActiveMQMapMessage map = addressed(new ActiveMQMapMessage());
        map.setString("name", "value");
        ActiveMQStreamMessage stream = addressed(new ActiveMQStreamMessage());
        stream.writeBytes(new byte[] {1, 2, 3});
        stream.writeLong(7);
        stream.storeContent();
        ActiveMQBytesMessage bytes = addressed(new ActiveMQBytesMessage());
        bytes.writeBytes(new byte[100]);
        bytes.compress();
        ConsumerInfo consumer = new ConsumerInfo(new ConsumerId("c:1:1"));
        consumer.setDestination(new ActiveMQQueue("A,topic://B?consumer.exclusive=true"));
        MessageAck ack = new MessageAck(text, MessageAck.POISON_ACK_TYPE, 1);
        ack.setPoisonCause(new Exception("why"));
        XATransactionId xid = new XATransactionId();
        xid.setGlobalTransactionId(new byte[] {1});
        xid.setBranchQualifier(new byte[] {2});
        return List.of(
                text,
                map,
                stream,
                bytes,
                consumer,
                ack,
                new TransactionInfo(new ConnectionId("c"), xid, TransactionInfo.PREPARE),
                new ConnectionInfo(new ConnectionId("c")));
    }

    private static <M extends Message> M addressed(M message) {
        message.setDestination(new ActiveMQQueue("ORDERS"));
        message.setReplyTo(new ActiveMQTempQueue("c:1"));
        message.setMessageId(new MessageId("c:1:1:1"));
        return message;
    }

    /**
     * Changes a few bytes, mostly to those of extreme lengths and of types, and sometimes cuts the
     * frame.
     */
    private static byte[] mutate(byte[] original, SplittableRandom random) {
        byte[] frame =
                Arrays.copyOf(
                        original,
                        random.nextInt(8) == 0
                                ? random.nextInt(5, original.length)
                                : original.length);
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            int[] values = {0, 1, 0x7F, 0xFF, random.nextInt(128), random.nextInt(256)};
            frame[random.nextInt(Integer.BYTES, frame.length)] =
                    (byte) values[random.nextInt(values.length)];
        }
        return ByteBuffer.wrap(frame).putInt(frame.length - Integer.BYTES).array();
    }

    private void decodeWhole(byte[] frame) throws IOException {
        if (decode(frame, true) instanceof Message message) {
            Messages.decode(message);
        }
    }

    private Command decode(byte[] frame, boolean hasLoggedIn) throws IOException {
        return codec.decode(Unpooled.wrappedBuffer(frame), hasLoggedIn);
    }

    private byte[] encode(Command command) throws IOException {
        ByteBuf frame = Unpooled.buffer();
        codec.encode(command, frame);
        return ByteBufUtil.getBytes(frame);
    }
}
