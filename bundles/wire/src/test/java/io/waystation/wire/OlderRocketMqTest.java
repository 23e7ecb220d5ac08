package io.waystation.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.ConsumeOffset;
import io.waystation.wire.body.ConsumeStats;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicRouteData;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.message.MessageWriter;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tests wire compatibility with RocketMQ 4.9.8. It uses reflection because that version's class
 * names clash with those of 5.5.0.
 */
class OlderRocketMqTest {

    private static final String COMMAND = "org.apache.rocketmq.remoting.protocol.RemotingCommand";
    private static final String PROTOCOL = "org.apache.rocketmq.common.protocol.";

    private static ChildFirstLoader loader = new ChildFirstLoader(new URL[0]);

    /** A child-first class loader that hides the newer RocketMQ classes. */
    private static final class ChildFirstLoader extends URLClassLoader {

        ChildFirstLoader(URL[] jars) {
            super(jars, OlderRocketMqTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            boolean own =
                    name.startsWith("org.apache.rocketmq.") || name.startsWith("com.alibaba.");
            if (!own) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }
    }

    @BeforeAll
    static void load() throws IOException {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("target/rocketmq-4"))) {
            for (Path jar : files.toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        loader = new ChildFirstLoader(jars.toArray(URL[]::new));
    }

    @AfterAll
    static void unload() throws IOException {
        loader.close();
    }

    private static Object newInstance(String type) throws ReflectiveOperationException {
        return loader.loadClass(type).getConstructor().newInstance();
    }

    private static Object call(Object target, String method, Object... arguments)
            throws ReflectiveOperationException {
        for (var each : target.getClass().getMethods()) {
            if (each.getName().equals(method) && each.getParameterCount() == arguments.length) {
                return each.invoke(target, arguments);
            }
        }
        throw new NoSuchMethodException(target.getClass() + "." + method);
    }

    private static Object decodeWithRocketMq(RemotingCommand command)
            throws ReflectiveOperationException {
        byte[] frame = FrameCodecTest.encoded(command);
        return loader.loadClass(COMMAND)
                .getMethod("decode", ByteBuffer.class)
                .invoke(null, ByteBuffer.wrap(frame, 4, frame.length - 4).slice());
    }

    private static Object decodeBodyWithRocketMq(byte[] body, String type)
            throws ReflectiveOperationException {
        Class<?> target = loader.loadClass(PROTOCOL.replace("protocol.", "") + type);
        return loader.loadClass("org.apache.rocketmq.remoting.protocol.RemotingSerializable")
                .getMethod("decode", byte[].class, Class.class)
                .invoke(null, body, target);
    }

    @ParameterizedTest
    @EnumSource
    void exchangesSendRequestAndResponse(Serialization serialization)
            throws ReflectiveOperationException {
        Object header = newInstance(PROTOCOL + "header.SendMessageRequestHeaderV2");
        call(header, "setA", "group");
        call(header, "setB", "topic");
        call(header, "setC", "TBW102");
        call(header, "setD", 4);
        call(header, "setE", 1);
        call(header, "setF", 0);
        call(header, "setG", 5L);
        call(header, "setH", 0);
        call(header, "setI", "TAGS\u0001a\u0002");
        Object request =
                loader.loadClass(COMMAND)
                        .getMethod(
                                "createRequestCommand",
                                int.class,
                                loader.loadClass(
                                        "org.apache.rocketmq.remoting.CommandCustomHeader"))
                        .invoke(null, 310, header);
        String type = serialization == Serialization.JSON ? "JSON" : "ROCKETMQ";
        Class<?> types = loader.loadClass("org.apache.rocketmq.remoting.protocol.SerializeType");
        call(
                request,
                "setSerializeTypeCurrentRPC",
                types.getMethod("valueOf", String.class).invoke(null, type));
        ByteBuffer encoded = (ByteBuffer) call(request, "encode");
        byte[] frame = new byte[encoded.remaining()];
        encoded.get(frame);
        RemotingCommand ours = FrameCodecTest.decoded(frame);
        assertEquals("topic", SendRequestHeader.decode(ours).topic());
        assertEquals(call(request, "getOpaque"), ours.opaque());

        Object response =
                decodeWithRocketMq(SendResponseHeader.write(ours.response(0), "ID", 1, 2, null));
        assertEquals(ours.opaque(), call(response, "getOpaque"));
        Object read =
                call(
                        response,
                        "decodeCommandCustomHeader",
                        loader.loadClass(PROTOCOL + "header.SendMessageResponseHeader"));
        assertEquals("ID", call(read, "getMsgId"));
        assertEquals(2L, call(read, "getQueueOffset"));
    }

    @Test
    void rocketMqDecodesStoredMessages() throws ReflectiveOperationException {
        HostAddress host = HostAddress.of(new InetSocketAddress("10.0.0.1", 9));
        ByteBuffer out = ByteBuffer.allocate(500);
        MessageWriter writer = new MessageWriter().topic("topic").offsets(3, 4);
        writer.born(1, host).stored(2, host).body(ByteBuffer.wrap(new byte[] {1, 2}));
        writer.write(out);
        out.flip();
        List<?> messages =
                (List<?>)
                        loader.loadClass("org.apache.rocketmq.common.message.MessageDecoder")
                                .getMethod("decodes", ByteBuffer.class)
                                .invoke(null, out);
        assertEquals(1, messages.size());
        assertEquals("topic", call(messages.get(0), "getTopic"));
        assertEquals(3L, call(messages.get(0), "getQueueOffset"));
        assertEquals("0A000001000000090000000000000004", call(messages.get(0), "getMsgId"));
    }

    @Test
    void bodiesRoundTripThroughRocketMq() throws ReflectiveOperationException {
        BrokerData broker = new BrokerData("C", "b", Map.of(0L, "10.0.0.1:10911"), null);
        QueueData queues = new QueueData("b", 4, 8, 6, 0);
        byte[] body = new TopicRouteData(List.of(broker), List.of(queues), null).encode();
        Object route = decodeBodyWithRocketMq(body, "protocol.route.TopicRouteData");
        byte[] again = (byte[]) call(route, "encode");
        assertEquals(
                "10.0.0.1:10911",
                TopicRouteData.decode(again).brokers().get(0).addresses().get(0L));

        MessageQueue queue = new MessageQueue("T", "b", 1);
        ConsumeStats stats = new ConsumeStats(0, Map.of(queue, new ConsumeOffset(9, 8, 7, 6)));
        Object theirs = decodeBodyWithRocketMq(stats.encode(), "admin.ConsumeStats");
        Map<?, ?> table = (Map<?, ?>) call(theirs, "getOffsetTable");
        assertEquals(1, call(table.keySet().iterator().next(), "getQueueId"));
        byte[] statsAgain = (byte[]) call(theirs, "encode");
        assertEquals(Set.of(queue), ConsumeStats.decode(statsAgain).queues().keySet());

        Object heartbeat = newInstance(PROTOCOL + "heartbeat.HeartbeatData");
        call(heartbeat, "setClientID", "id");
        HeartbeatData ours = HeartbeatData.decode((byte[]) call(heartbeat, "encode"));
        assertEquals("id", ours.clientId());
        assertTrue(ours.consumers().isEmpty());
    }
}
