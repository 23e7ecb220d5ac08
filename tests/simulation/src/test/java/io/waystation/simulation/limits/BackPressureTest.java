package io.waystation.simulation.limits;

import static io.waystation.simulation.limits.Requests.frame;
import static io.waystation.simulation.limits.Requests.pop;
import static io.waystation.simulation.limits.Requests.property;
import static io.waystation.simulation.limits.Requests.pull;
import static io.waystation.simulation.limits.Requests.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.waystation.broker.node.NodeThreads;
import io.waystation.wire.FrameCodec;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.net.MemoryBudget;
import io.waystation.wire.net.RemotingChannel;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Tests back pressure on clients that request more data than they read, or more than fits in the
 * broker's memory.
 */
@Execution(ExecutionMode.CONCURRENT)
final class BackPressureTest {
    private static final int REQUESTS = 64;
    private static final int MESSAGES = 31;
    private static final int BUDGET_BYTES = 32 << 20;
    private static final String LARGEST_BODY = "x".repeat(4 << 20);

    private final MemoryBudget budget = new MemoryBudget(BUDGET_BYTES);
    private final List<Socket> sockets = new ArrayList<>();
    private OneBroker broker;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new OneBroker(directory, new NodeThreads(budget));
    }

    @AfterEach
    void stop() throws IOException {
        try {
            for (Socket socket : sockets) {
                socket.close();
            }
            broker.await("all memory to be released", () -> budget.usedBytes() == 0);
        } finally {
            broker.close();
        }
    }

    private void fill() {
        for (int i = 0; i < MESSAGES; i++) {
            broker.ok(send("T", "x".repeat(128 << 10), ""));
        }
    }

    private static RemotingCommand request(String kind, String group) {
        return switch (kind) {
            case "pull" -> pull(group, "T", 0, 0);
            case "pop" -> pop(group, "T", 600_000);
            default -> pop(group, "T", 600_000).add("order", true);
        };
    }

    @ParameterizedTest
    @CsvSource({"pull,false", "pull,true", "pop,true", "ordered pop,false"})
    void answersAllRequestsOfASlowConsumer(String kind, boolean isFromDisk) throws IOException {
        fill();
        if (isFromDisk) {
            broker.reopen();
            broker.attach();
        }
        try (Socket consumer = open(kind, "g", REQUESTS)) {
            // The consumer reads nothing until another client has been served.
            broker.ok(send("Other", "timer", property("TIMER_DELAY_MS", 500)));
            broker.message("Other", 0);
            DataInputStream in = new DataInputStream(consumer.getInputStream());
            byte[] buffer = new byte[5 << 20];
            for (int i = 0; i < REQUESTS; i++) {
                int length = in.readInt();
                in.readFully(buffer, 0, length);
                RemotingCommand response =
                        FrameCodec.decode(Unpooled.wrappedBuffer(buffer), length);
                assertEquals(ResponseCode.SUCCESS, response.code(), response.remark());
                assertTrue(response.bodyLength() > 128 << 10);
            }
        }
    }

    @Test
    void stalledConsumersDoNotBlockOtherClients() throws IOException {
        broker.ok(send("T", LARGEST_BODY, ""));
        for (int i = 0; i < 4; i++) {
            assertNotEquals(-1, open("pull", "g", 32).getInputStream().read());
        }

        broker.ok(send("Other", LARGEST_BODY, ""));
        assertTrue(budget.usedBytes() < BUDGET_BYTES, budget.usedBytes() + " bytes");
        assertEquals(LARGEST_BODY.length(), broker.message("Other", 0).bodyLength());
    }

    @Test
    void producersStalledMidFrameDoNotBlockOtherClients() throws IOException {
        byte[] frame = frame(send("T", LARGEST_BODY, ""));
        for (int i = 0; i < 4; i++) {
            open("pull", "g", 0).getOutputStream().write(frame, 0, frame.length - 1);
        }

        broker.ok(send("Other", "small", ""));
        broker.ok(send("Other", LARGEST_BODY, ""));
        broker.await(
                "a stalled producer to be disconnected",
                () -> sockets.stream().anyMatch(BackPressureTest::isClosedByBroker));
    }

    private static boolean isClosedByBroker(Socket socket) {
        try {
            socket.setSoTimeout(1);
            return socket.getInputStream().read() < 0;
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }

    @Test
    void slowsDownProducersInsteadOfRefusingThem() {
        byte[] body = new byte[2 << 20];
        List<CompletableFuture<RemotingCommand>> responses = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            RemotingChannel producer = broker.connect();
            for (int n = 0; n < 3; n++) {
                responses.add(
                        producer.call(send("T", "", "").withBody(body), OneBroker.TIMEOUT_MS));
            }
        }
        broker.await(
                "all sends",
                () -> {
                    // Allow the broker to exceed its memory budget slightly, because a connection's
                    // read buffer can double in size once more before the connection is paused.
                    assertTrue(
                            budget.usedBytes() < BUDGET_BYTES + 4L * body.length,
                            budget.usedBytes() + " bytes");
                    return responses.stream().allMatch(CompletableFuture::isDone);
                });
        responses.forEach(response ->
                assertEquals(
                        ResponseCode.SUCCESS, response.join().code(), response.join().remark()));
    }

    /**
     * Opens a connection and sends the requests in a single write. Each request uses a different
     * consumer group.
     */
    private Socket open(String kind, String groupPrefix, int count) throws IOException {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            frames.write(frame(request(kind, groupPrefix + i)));
        }
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout(OneBroker.TIMEOUT_MS);
        socket.connect(broker.address());
        frames.writeTo(socket.getOutputStream());
        return socket;
    }
}
