package io.waystation.wire.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.waystation.wire.FrameCodec;
import io.waystation.wire.FrameException;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.WireException;
import io.waystation.wire.body.CheckClientConfig;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.LockBatchRequest;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.header.PullRequestHeader;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.message.BatchBody;
import io.waystation.wire.message.MessageProperties;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Sends seeded malformed input and checks that the only outcomes are a response or a closed
 * connection.
 */
class FuzzTest {

    private static final long SEED = Long.getLong("fuzz.seed", 20_261_122L);
    private static final int CODEC_ROUNDS = Integer.getInteger("fuzz.rounds", 50_000);
    private static final int CONNECTION_ROUNDS = Math.max(200, CODEC_ROUNDS / 250);

    private final Leaks leaks = Leaks.watch();

    @AfterEach
    void noBufferIsLeaked() {
        leaks.assertNone();
    }

    /** Decodes a request's header and body, as a broker would. */
    private static void readAll(RemotingCommand request) {
        ByteBuffer body = ByteBuffer.wrap(request.bodyBytes());
        switch (request.code()) {
            case RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2 ->
                    MessageProperties.toMap(SendRequestHeader.decode(request).properties());
            case RequestCode.SEND_BATCH_MESSAGE -> {
                SendRequestHeader.decode(request);
                BatchBody batch = new BatchBody(body);
                while (batch.next()) {
                    MessageProperties.get(batch.properties(), "TAGS");
                    batch.body();
                }
            }
            case RequestCode.PULL_MESSAGE -> PullRequestHeader.decode(request);
            case RequestCode.HEART_BEAT -> HeartbeatData.decode(body.array());
            case RequestCode.LOCK_BATCH_MQ -> LockBatchRequest.decode(body.array());
            case RequestCode.CHECK_CLIENT_CONFIG -> CheckClientConfig.decode(body.array());
            case RequestCode.GET_ROUTEINFO_BY_TOPIC -> RouteRequestHeader.decode(request);
            default -> throw RequestRouter.notSupported(request);
        }
    }

    private static RemotingCommand send(int code, Serialization serialization, byte[] body) {
        return RemotingCommand.request(code, serialization)
                .add("a", "pg")
                .add("b", "topic")
                .add("c", "TBW102")
                .add("d", 4)
                .add("e", 1)
                .add("f", 0)
                .add("g", 1_700_000_000_000L)
                .add("h", 0)
                .add("i", "KEYS\u0001k\u0002TAGS\u0001t\u0002")
                .add("m", code == RequestCode.SEND_BATCH_MESSAGE)
                .withBody(body);
    }

    private static RemotingCommand pull(Serialization serialization) {
        return RemotingCommand.request(RequestCode.PULL_MESSAGE, serialization)
                .add("consumerGroup", "cg")
                .add("topic", "topic")
                .add("queueId", 0)
                .add("queueOffset", 5L)
                .add("maxMsgNums", 32)
                .add("sysFlag", 6)
                .add("commitOffset", 0L)
                .add("suspendTimeoutMillis", 15_000L)
                .add("subscription", "*");
    }

    private static byte[] batch() {
        ByteBuffer out = ByteBuffer.allocate(200);
        for (int i = 0; i < 3; i++) {
            ByteBuffer properties = ByteBuffer.wrap(new byte[] {'a', 1, 'b', 2});
            BatchBody.append(out, i, ByteBuffer.allocate(10), properties);
        }
        byte[] bytes = new byte[out.position()];
        out.flip().get(bytes);
        return bytes;
    }

    private static List<byte[]> goodFrames() {
        SubscriptionData tags = SubscriptionData.of("topic", "a || b", "TAG", 9);
        ConsumerData group =
                new ConsumerData(
                        "cg",
                        "CONSUME_PASSIVELY",
                        "CLUSTERING",
                        "CONSUME_FROM_LAST_OFFSET",
                        List.of(tags));
        byte[] heartbeat = new HeartbeatData("client", List.of("pg"), List.of(group)).encode();
        Set<MessageQueue> queue = Set.of(new MessageQueue("topic", "broker", 1));
        byte[] lock = new LockBatchRequest("cg", "client", false, queue).encode();
        byte[] config = new CheckClientConfig("client", "cg", tags).encode();
        List<byte[]> frames = new ArrayList<>();
        for (Serialization serialization : Serialization.values()) {
            frames.add(
                    RawClient.frame(
                            send(RequestCode.SEND_MESSAGE_V2, serialization, new byte[100])));
            frames.add(
                    RawClient.frame(send(RequestCode.SEND_BATCH_MESSAGE, serialization, batch())));
            frames.add(RawClient.frame(pull(serialization)));
            frames.add(frame(RequestCode.HEART_BEAT, serialization, heartbeat));
            frames.add(frame(RequestCode.LOCK_BATCH_MQ, serialization, lock));
            frames.add(frame(RequestCode.CHECK_CLIENT_CONFIG, serialization, config));
            RemotingCommand route =
                    RemotingCommand.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, serialization);
            frames.add(RawClient.frame(route.add("topic", "topic").add("__ZONE_MODE", true)));
        }
        return frames;
    }

    private static byte[] frame(int code, Serialization serialization, byte[] body) {
        return RawClient.frame(RemotingCommand.request(code, serialization).withBody(body));
    }

    private static byte[] mutated(byte[] frame, Random random) {
        byte[] bytes = frame.clone();
        switch (random.nextInt(4)) {
            case 0 -> bytes[random.nextInt(12)] = (byte) random.nextInt();
            case 1 -> {
                for (int flips = 1 + random.nextInt(4); flips > 0; flips--) {
                    bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
                }
            }
            case 2 -> {
                // Overwrite a random range of the frame with bytes from another position in it.
                int length = random.nextInt(20);
                int from = random.nextInt(Math.max(1, bytes.length - length));
                int to = 8 + random.nextInt(Math.max(1, bytes.length - 8 - length));
                System.arraycopy(bytes, from, bytes, to, Math.min(length, bytes.length - to));
            }
            default -> {
                // Truncate the frame and fix up its lengths, so that the header or body ends early.
                int length = 8 + random.nextInt(bytes.length - 8);
                ByteBuffer cut = ByteBuffer.allocate(length).put(bytes, 0, length);
                int header = cut.getInt(4) & 0xffffff;
                int type = cut.get(4);
                cut.putInt(0, length - 4);
                cut.putInt(4, type << 24 | Math.min(header, length - 8));
                bytes = cut.array();
            }
        }
        return bytes;
    }

    @Test
    void everyMutatedFrameIsReadOrRefused() {
        Random random = new Random(SEED);
        List<byte[]> good = goodFrames();
        int read = 0;
        int refused = 0;
        for (int round = 0; round < CODEC_ROUNDS; round++) {
            byte[] frame = mutated(good.get(round % good.size()), random);
            ByteBuf in = Unpooled.wrappedBuffer(frame, 4, frame.length - 4);
            try {
                RemotingCommand command = FrameCodec.decode(in, in.readableBytes());
                try {
                    readAll(command);
                    read++;
                } finally {
                    command.release();
                }
            } catch (FrameException | WireException e) {
                refused++;
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + SEED + " round " + round, e);
            } finally {
                in.release();
            }
        }
        assertTrue(read > CODEC_ROUNDS / 20, read + " read");
        assertTrue(refused > CODEC_ROUNDS / 20, refused + " refused");
    }

    @Test
    void malformedInputDoesNotAffectOtherConnections() throws IOException {
        Random random = new Random(SEED);
        List<byte[]> good = goodFrames();
        RequestHandler reading =
                (channel, request) -> {
                    readAll(request);
                    LoopbackPair.echo(channel, request);
                };
        RemotingOptions options = new RemotingOptions().frameBytesMax(100_000).idleMs(60_000);
        try (LogLines log = new LogLines();
                LoopbackPair pair = new LoopbackPair(reading, LoopbackPair.NO_HANDLERS, options);
                RawClient other = new RawClient(pair.server.address())) {
            for (int round = 0; round < CONNECTION_ROUNDS; round++) {
                attack(pair, good, random);
                byte[] frame = good.get(round % good.size());
                other.send(frame);
                RemotingCommand response = other.receive();
                assertEquals(0, response.code(), "seed " + SEED + " round " + round);
            }
            LoopbackPair.await("attackers are gone", () -> pair.server.connectionCount() == 1);
            for (String line : log.lines()) {
                assertTrue(!line.contains(ResponseCode.describe(1)), line);
                assertTrue(!line.contains("failed"), line);
            }
        }
    }

    private static void attack(LoopbackPair pair, List<byte[]> good, Random random)
            throws IOException {
        try (RawClient attacker = new RawClient(pair.server.address())) {
            for (int frames = 1 + random.nextInt(5); frames > 0; frames--) {
                if (random.nextInt(4) == 0) {
                    byte[] noise = new byte[random.nextInt(300)];
                    random.nextBytes(noise);
                    attacker.send(noise);
                } else {
                    attacker.send(mutated(good.get(random.nextInt(good.size())), random));
                }
            }
        } catch (SocketException e) {
            // The server has closed the connection already, as it should.
        }
    }
}
