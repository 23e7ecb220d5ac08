package io.waystation.jmstests.backpressure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jmstests.protocols.StompClient;
import io.waystation.jmstests.protocols.WebSocketTunnel;
import io.waystation.system.drill.StompPage;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.EOFException;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** Tests that a WebSocket is paused as a socket is, and loses nothing when it ends. */
@Tag("full")
@Tag("jms")
class WebSocketPressureTest extends BackPressureFixture {
    private static final String KEY = "key-of-the-web-user";

    /** More bytes than a connection may have waiting in memory. */
    private static final int SENDS = 3_000;

    private static final int SEND_BYTES = 10 * KB;

    @ParameterizedTest
    @ValueSource(strings = {"close", "deactivate", "navigate"})
    void aPageThatFloodsAFullQueueAndLeavesLosesNothing(String departure) throws Exception {
        fill(queue, 0);
        long droppedBefore = nodes.droppedSends();
        StompPage page = openPage();
        page.run(
                """
                const [destination, count, bytes] = arguments;
                for (let i = 0; i < count; i++) {
                  client.publish({destination, body: i + ' ' + 'x'.repeat(bytes)});
                }
                """,
                "/queue/" + queue,
                SENDS,
                SEND_BYTES);
        assertDepthStays(queue, 1);
        assertTrue(nodes.memoryBytes() < SENDS * SEND_BYTES, "The page was not paused");

        switch (departure) {
            case "close" -> {
                page.run("client.reconnectDelay = 0; client.webSocket.close()");
                await().until(() -> nodes.depth(queue) > 1);
            }
            case "deactivate" -> page.run("client.deactivate()");
            default -> {
                // What the browser still holds never reaches a node.
                await().until(() ->
                        page.run("return client.webSocket.bufferedAmount").asInt() == 0);
                page.leave();
            }
        }

        nodes.limit(queue, 0, 0);
        awaitDepth(queue, 1 + SENDS);
        Receiver receiver = receiver("stomp", queue);
        receiver.expect(List.of("filler"));
        receiver.expect(numbers(SENDS));
        assertEquals(droppedBefore, nodes.droppedSends());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneLargeMessageOfManyFramesIsPausedLikeAStream(boolean sendsCloseFrame) throws Exception {
        fill(queue, 0);
        StompClient client = tunnel();
        String padding = " " + "x".repeat(SEND_BYTES);
        String frames =
                numbers(SENDS).stream()
                        .map(i -> "SEND\ndestination:/queue/" + queue + "\n\n" + i + padding + "\0")
                        .collect(Collectors.joining());
        var sending =
                Background.start(() -> {
                    client.write(frames);
                    if (sendsCloseFrame) {
                        client.socket.shutdownOutput();
                    } else {
                        client.close();
                    }
                });
        assertDepthStays(queue, 1);
        assertTrue(nodes.memoryBytes() < frames.length(), "The client was not paused");

        Receiver receiver = receiver("stomp", queue);
        nodes.limit(queue, 0, 0);

        receiver.expect(List.of("filler"));
        receiver.expect(numbers(SENDS));
        Background.finish(List.of(sending), WAIT);
    }

    @Test
    void aCloseFrameStoresTheWaitingSendsAlthoughTheSocketStaysOpen() throws Exception {
        fill(queue, 0);
        StompClient client = tunnel();
        for (String label : numbers(100)) {
            client.write("SEND", label, "destination:/queue/" + queue);
        }
        assertDepthStays(queue, 1);

        client.socket.shutdownOutput();

        awaitDepth(queue, 101);
    }

    @Test
    void aClientThatDoesNotReadLeavesItsMessagesInTheQueue() throws Exception {
        Sender sender = sender(Style.STOMP_WITHOUT_RECEIPT, queue);
        sender.send(numbers(SENDS), SEND_BYTES);
        sender.leave();
        StompClient client = tunnel();

        client.write("SUBSCRIBE", "", "id:s", "ack:auto", "destination:/queue/" + queue);

        await().until(() -> nodes.depth(queue) < SENDS);
        assertStays(() -> assertTrue(nodes.depth(queue) > SENDS * 0.9));
        client.write("DISCONNECT", "", "receipt:r");
        int received = 0;
        while (client.read().command().equals("MESSAGE")) {
            received++;
        }
        assertThrows(EOFException.class, client::read);
        assertTrue(((WebSocketTunnel) client.socket).hasCloseFrame());
        awaitDepth(queue, SENDS - received);
    }

    private StompClient tunnel() throws Exception {
        Socket socket = new Socket("localhost", nodes.port("stomp"));
        return closeLater(StompClient.connect(new WebSocketTunnel(socket), "1.2"));
    }

    private StompPage openPage() throws Exception {
        String user = "web-" + UUID.randomUUID();
        nodes.api.post("/client-users", Map.of("accessKey", user, "secretKey", KEY));
        StompPage page = closeLater(new StompPage());
        page.connect(List.of("ws://localhost:" + nodes.port("stomp")), user, KEY);
        await().until(() -> page.connections() == 1);
        return page;
    }
}
