package io.waystation.amqp;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.waystation.amqp.message.MessageDecoder;
import io.waystation.amqp.message.MessageEncoder;
import io.waystation.internal.queue.DestinationName;
import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.FrameReader;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueBody;
import io.waystation.spi.protocol.queue.QueueDelivery;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.buffer.ProtonBufferUtils;
import org.apache.qpid.protonj2.engine.Connection;
import org.apache.qpid.protonj2.engine.Engine;
import org.apache.qpid.protonj2.engine.EngineFactory;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.engine.Session;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Tests what the frame checks, the library and the conversions make of damaged bytes. */
class MutatedFramesTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final long ALLOCATED_BYTES_MAX = 1 << 20;
    private static final QueueAddress QUEUE = new QueueAddress(QueueAddress.Kind.QUEUE, "orders");

    /**
     * A header, annotations, properties, application properties, a nested body with an array, and a
     * footer.
     */
    private static final String MESSAGE =
            "005370c00402415007"
                    + "005372c10902a303782d61a10173"
                    + "005373c00a03530740a1046e616d65"
                    + "005374c10a04a1016e50c8a1017441"
                    + "005377c10f02a3016bc00902e004025401025209"
                    + "005378c10702a30168a00101";

    private int messages;

    @Test
    void mutatedConversationsAreHandledWithinAMemoryCap() {
        byte[] conversation = conversation();
        converse(conversation);
        assertEquals(1, messages);
        int refused = countRefusals(conversation, 4_000, this::converse);
        assertTrue(
                refused > 400 && messages > 400,
                refused + " conversations were refused, and " + messages + " had their message");
    }

    @Test
    void mutatedMessagesAreRefusedOrCanBeDeliveredWithinAMemoryCap() {
        byte[] message = HexFormat.of().parseHex(MESSAGE);
        assertTrue(convert(message));
        int refused = countRefusals(message, 30_000, MutatedFramesTest::convert);
        assertTrue(refused > 3_000 && refused < 29_000, refused + " messages were refused");
    }

    /** These bytes are stored in level 6, and must be readable by every later release. */
    @Test
    void theStoredSectionsOfLevel6AreDeliveredUnchanged() {
        byte[] stored =
                HexFormat.of()
                        .parseHex(
                                "d00000003d00000006a107454e434f4445445007c10902a303782d61a10173c00a03530740a1046e616d65"
                                    + "d10000000900000002a1016e50c8c10702a30168a00101");
        String body = MESSAGE.substring(MESSAGE.indexOf("005377"), MESSAGE.indexOf("005378"));
        QueueMessage message =
                QueueMessage.to(QUEUE, new QueueBody.Bytes(HexFormat.of().parseHex(body)))
                        .properties(Map.of("n", 200))
                        .original(new QueueMessage.Original("amqp", stored))
                        .build();
        String delivered =
                ByteBufUtil.hexDump(
                        MessageEncoder.encode(
                                new QueueDelivery(1, 1, message), message.destination(), 0));
        for (String part :
                List.of(
                        "a303782d61a10173",
                        "530740a1046e616d65",
                        "a1016e50c8",
                        body + "005378c10702a30168a00101")) {
            assertTrue(delivered.contains(part), delivered);
        }
    }

    private static int countRefusals(byte[] original, int rounds, Predicate<byte[]> accepts) {
        SplittableRandom random = new SplittableRandom(1);
        int refused = 0;
        for (int i = 0; i < rounds; i++) {
            byte[] bytes = mutate(original, random);
            long before = THREADS.getCurrentThreadAllocatedBytes();
            refused +=
                    assertDoesNotThrow(
                                    () -> accepts.test(bytes),
                                    () -> HexFormat.of().formatHex(bytes))
                            ? 0
                            : 1;
            long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
            assertTrue(
                    allocated < ALLOCATED_BYTES_MAX,
                    () -> allocated + " bytes for " + HexFormat.of().formatHex(bytes));
        }
        return refused;
    }

    /** Changes a few bytes, mostly to extreme lengths and to the constructors of large types. */
    private static byte[] mutate(byte[] original, SplittableRandom random) {
        byte[] bytes = original.clone();
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            int[] values = {
                0,
                0x40,
                0x7F,
                0xFF,
                0xB0,
                0xD0,
                0xD1,
                0xE0,
                0xF0,
                random.nextInt(256),
                random.nextInt(128)
            };
            bytes[random.nextInt(bytes.length)] = (byte) values[random.nextInt(values.length)];
        }
        return bytes;
    }

    /** A message that was accepted must be deliverable, and acceptable again. */
    private static boolean convert(byte[] bytes) {
        QueueMessage message;
        try {
            message = MessageDecoder.decode(bytes, DestinationName.parse(QUEUE), 0).getFirst();
        } catch (ProtocolException e) {
            return false;
        }
        ByteBuf encoded = MessageEncoder.encode(new QueueDelivery(1, 1, message), QUEUE, 0);
        assertNotNull(
                MessageDecoder.decode(
                        ByteBufUtil.getBytes(encoded), DestinationName.parse(QUEUE), 0));
        return true;
    }

    /** Returns whether the transport still accepts frames after these bytes. */
    @SuppressWarnings("unchecked")
    private boolean converse(byte[] bytes) {
        EmbeddedChannel channel = new EmbeddedChannel();
        AtomicReference<Object> decoder = new AtomicReference<>();
        FrameReader reader = proxy(FrameReader.class, (_, _, _) -> true);
        ClientConnection connection =
                proxy(
                        ClientConnection.class,
                        (_, method, arguments) -> {
                            if (method.getName().equals("transport")) {
                                return channel;
                            } else if (method.getName().equals("readFrames")) {
                                decoder.set(arguments[1]);
                            }
                            return reader;
                        });
        var _ = new Transport(connection, null, this::openEverything);
        try {
            ((Consumer<ByteBuf>) decoder.get()).accept(Unpooled.wrappedBuffer(bytes));
            channel.checkException();
            return true;
        } catch (IllegalStateException refusal) {
            return false;
        } finally {
            channel.finishAndReleaseAll();
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private void openEverything(Connection amqp) {
        amqp.openHandler(Connection::open)
                .sessionOpenHandler(Session::open)
                .senderOpenHandler(Sender::open)
                .receiverOpenHandler(
                        link -> link.deliveryReadHandler(_ -> messages++).open().addCredit(10))
                .negotiate();
    }

    /** Returns what a client sends to open two links, send a message and close. */
    private byte[] conversation() {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        Deque<Runnable> inTransit = new ArrayDeque<>();
        Engine client = EngineFactory.PROTON.createNonSaslEngine();
        Engine server = EngineFactory.PROTON.createNonSaslEngine();
        client.outputConsumer(frame -> {
            ProtonBuffer copy = frame.copy();
            sent.writeBytes(ProtonBufferUtils.toByteArray(frame));
            inTransit.add(() -> server.ingest(copy));
        });
        server.outputConsumer(frame -> {
            ProtonBuffer copy = frame.copy();
            inTransit.add(() -> client.ingest(copy));
        });
        openEverything(server.start());
        Connection connection =
                client.start()
                        .setContainerId("c")
                        .setProperties(Map.of(Symbols.PRODUCT, "p"))
                        .setDesiredCapabilities(Symbols.SOLE_CONNECTION)
                        .open();
        Session session = connection.session().open();
        session.receiver("in")
                .setSource(new Source().setAddress("orders").setCapabilities(Symbols.TOPIC))
                .setTarget(new Target())
                .open()
                .addCredit(5);
        Sender sender =
                session.sender("out")
                        .setSource(new Source())
                        .setTarget(new Target().setAddress("orders"))
                        .open();
        while (!inTransit.isEmpty()) {
            inTransit.remove().run();
        }
        sender.next()
                .setTag(new byte[] {1})
                .writeBytes(
                        ProtonBufferAllocator.defaultAllocator()
                                .copy(new byte[] {0, 0x53, 0x77, 0x40}));
        sender.close();
        session.close();
        connection.close();
        return sent.toByteArray();
    }
}
