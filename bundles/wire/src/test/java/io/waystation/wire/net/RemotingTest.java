package io.waystation.wire.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.waystation.wire.FieldException;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

@SuppressWarnings("FutureReturnValueIgnored")
class RemotingTest {

    private static final byte[] BODY = "body".getBytes(StandardCharsets.UTF_8);

    private final Leaks leaks = Leaks.watch();

    @AfterEach
    void noBufferIsLeaked() {
        leaks.assertNone();
    }

    private static LoopbackPair pair(RequestHandler onServer) {
        return new LoopbackPair(onServer, LoopbackPair.NO_HANDLERS, new RemotingOptions());
    }

    private static RemotingCommand call(RemotingChannel channel, RemotingCommand request) {
        return LoopbackPair.get(channel.call(request, LoopbackPair.CALL_MS));
    }

    @ParameterizedTest
    @EnumSource
    void respondsInSerialisationOfRequest(Serialization serialization) {
        try (LoopbackPair pair = pair(LoopbackPair::echo)) {
            RemotingCommand request =
                    RemotingCommand.request(310, serialization).add("a", "x").withBody(BODY);
            RemotingCommand response = call(pair.connect(), request);
            assertEquals(serialization, response.serialization());
            assertEquals(RemotingCommand.VERSION, response.version());
            assertEquals("x", response.requiredText("a"));
            assertArrayEquals(BODY, response.bodyBytes());
            response.release();
        }
    }

    @Test
    void resetsOnlyTheConnectionsToOneAddressAndOtherwiseClosesGracefully() throws IOException {
        try (LoopbackPair pair = pair(LoopbackPair::echo);
                RawClient first = new RawClient(pair.server.address())) {
            LoopbackPair.await("accepted", () -> pair.server.connectionCount() == 1);
            pair.server.resetConnectionsTo(InetAddress.getByName("127.0.0.2"));
            first.send(RawClient.frame(RemotingCommand.request(310, Serialization.JSON)));
            first.receive().release();

            pair.server.resetConnectionsTo(pair.server.address().getAddress());
            assertThrows(SocketException.class, first::receive);

            try (RawClient second = new RawClient(pair.server.address())) {
                second.send(RawClient.frame(RemotingCommand.request(310, Serialization.JSON)));
                second.receive().release();
                pair.server.sendAway();
                assertThrows(EOFException.class, second::receive);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4095, 4096, 4097, 65_536, 1_000_000, 15_000_000})
    void carriesBodiesOfEverySize(int length) {
        try (LoopbackPair pair = pair(LoopbackPair::echo)) {
            byte[] body = new byte[length];
            for (int i = 0; i < length; i++) {
                body[i] = (byte) (i * 31);
            }
            RemotingChannel channel = pair.connect();
            for (int round = 0; round < 3; round++) {
                RemotingCommand response =
                        call(channel, RemotingCommand.request(1).withBody(body.clone()));
                assertArrayEquals(body, response.bodyBytes());
                response.release();
            }
        }
    }

    @Test
    void matchesOutOfOrderResponses() {
        List<Runnable> responders = Collections.synchronizedList(new ArrayList<>());
        int count = 2_000;
        RequestHandler lastFirst =
                (channel, request) -> {
                    RemotingCommand response = request.response(0);
                    response.add("n", request.requiredInt("n"));
                    responders.add(() -> channel.respond(response));
                };
        try (LoopbackPair pair = pair(lastFirst)) {
            RemotingChannel channel = pair.connect();
            List<CompletableFuture<RemotingCommand>> calls = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                RemotingCommand request = RemotingCommand.request(1).add("n", i);
                calls.add(channel.call(request, LoopbackPair.CALL_MS));
            }
            LoopbackPair.await("all requests", () -> responders.size() == count);
            Collections.reverse(responders);
            responders.subList(0, count / 2).forEach(Runnable::run);
            IoThreads.together(() -> responders.subList(count / 2, count).forEach(Runnable::run));
            for (int i = 0; i < count; i++) {
                assertEquals(i, LoopbackPair.get(calls.get(i)).requiredInt("n"));
            }
        }
    }

    @Test
    void sendsSlicesAsABodyWithoutACopy() {
        RequestHandler slices =
                (channel, request) -> {
                    ByteBuf store = Unpooled.directBuffer().writeZero(9_000).writeBytes(BODY);
                    ByteBuf body =
                            Unpooled.wrappedBuffer(
                                    store.retainedSlice(9_000, 4), store.slice(0, 9_000));
                    channel.respond(request.response(0).withBody(body));
                };
        try (LoopbackPair pair = pair(slices)) {
            RemotingCommand response = call(pair.connect(), RemotingCommand.request(11));
            assertEquals(9_004, response.bodyLength());
            assertEquals('b', response.body().getByte(response.body().readerIndex()));
            response.release();
        }
    }

    @Test
    void refusesUnknownCodes() {
        try (LoopbackPair pair = pair(new RequestRouter().on(1, LoopbackPair::echo))) {
            RemotingChannel channel = pair.connect();
            RemotingCommand response = call(channel, RemotingCommand.request(9999).withBody(BODY));
            assertEquals(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, response.code());
            assertEquals(" request type 9999 not supported", response.remark());
            assertEquals(0, call(channel, RemotingCommand.request(1)).code());
        }
    }

    @Test
    void reportsHandlerFailureAndContinues() {
        RequestHandler failing =
                (channel, request) -> {
                    switch (request.code()) {
                        case 1 -> request.requiredLong("offset");
                        case 2 -> throw new IllegalStateException("x".repeat(1000));
                        case 3 -> throw new StackOverflowError();
                        case 4 -> throw new IOException("disk");
                        default -> LoopbackPair.echo(channel, request);
                    }
                };
        try (LoopbackPair pair = pair(failing)) {
            RemotingChannel other = pair.connect();
            RemotingChannel channel = pair.connect();
            RemotingCommand missing = call(channel, RemotingCommand.request(1).withBody(BODY));
            assertEquals(ResponseCode.INVALID_PARAMETER, missing.code());
            assertEquals("field 'offset' is missing", missing.remark());
            for (int code = 2; code <= 4; code++) {
                RemotingCommand error = call(channel, RemotingCommand.request(code).withBody(BODY));
                assertEquals(ResponseCode.SYSTEM_ERROR, error.code());
                assertTrue(String.valueOf(error.remark()).length() <= 256);
            }
            assertEquals(0, call(channel, RemotingCommand.request(5)).code());
            assertEquals(0, call(other, RemotingCommand.request(5)).code());
        }
    }

    @Test
    void doesNotRespondToOneWayRequest() {
        LinkedBlockingQueue<Integer> served = new LinkedBlockingQueue<>();
        RequestHandler handler =
                (channel, request) -> {
                    served.add(request.opaque());
                    LoopbackPair.echo(channel, request);
                };
        try (LoopbackPair pair = pair(handler)) {
            RemotingChannel channel = pair.connect();
            channel.sendOneWay(RemotingCommand.request(15).withBody(BODY));
            channel.sendOneWay(RemotingCommand.request(15).withBody(new byte[9999]));
            // Only this two-way request gets a response, and it shows that the one-way requests
            // were served.
            assertEquals(0, call(channel, RemotingCommand.request(1)).code());
            assertEquals(3, served.size());
        }
    }

    @Test
    void timesOutCallWithoutResponse() {
        LinkedBlockingQueue<RemotingCommand> held = new LinkedBlockingQueue<>();
        RequestHandler late =
                (channel, request) -> {
                    if (request.code() == 1) {
                        held.add(request.response(0).withBody(request.body().retain()));
                    } else {
                        channel.respond(held.remove());
                        LoopbackPair.echo(channel, request);
                    }
                };
        try (LoopbackPair pair = pair(late)) {
            RemotingChannel channel = pair.connect();
            RemotingCommand request = RemotingCommand.request(1).withBody(BODY);
            assertReason(CallException.Reason.TIMEOUT, channel.call(request, 50));
            // The late response matches no call and is discarded.
            assertEquals(0, call(channel, RemotingCommand.request(2)).code());
        }
    }

    private static void assertReason(
            CallException.Reason reason, CompletableFuture<RemotingCommand> call) {
        assertEquals(
                reason, assertThrows(CallException.class, () -> LoopbackPair.get(call)).reason());
    }

    @Test
    void failsCallsWhenTheConnectionIsLost() {
        try (LoopbackPair pair = pair((channel, request) -> channel.close())) {
            RemotingChannel channel = pair.connect();
            AtomicInteger closed = new AtomicInteger();
            channel.onClose(closed::incrementAndGet);
            RemotingCommand request = RemotingCommand.request(1).withBody(BODY);
            assertReason(CallException.Reason.CLOSED, channel.call(request, LoopbackPair.CALL_MS));
            LoopbackPair.await("closed", () -> closed.get() == 1);
            assertFalse(channel.isOpen());
            channel.onClose(closed::incrementAndGet);
            LoopbackPair.await("closed again", () -> closed.get() == 2);
            assertReason(
                    CallException.Reason.CLOSED,
                    channel.call(RemotingCommand.request(1).withBody(BODY), LoopbackPair.CALL_MS));
            channel.respond(RemotingCommand.request(1).response(0).withBody(BODY));
            LoopbackPair.await("server", () -> pair.server.connectionCount() == 0);
        }
    }

    @Test
    void limitsCallsInFlight() {
        RequestHandler unresponsive = (channel, request) -> {};
        RemotingOptions two = new RemotingOptions().callsMax(2);
        try (LoopbackPair pair =
                new LoopbackPair(
                        unresponsive, LoopbackPair.NO_HANDLERS, new RemotingOptions(), two)) {
            RemotingChannel channel = pair.connect();
            CompletableFuture<RemotingCommand> first =
                    channel.call(RemotingCommand.request(1), LoopbackPair.CALL_MS);
            // A call that has timed out releases its slot.
            for (int i = 0; i < 3; i++) {
                RemotingCommand brief = RemotingCommand.request(1).withBody(BODY);
                assertReason(CallException.Reason.TIMEOUT, channel.call(brief, 50));
            }
            CompletableFuture<RemotingCommand> second =
                    channel.call(RemotingCommand.request(1).withBody(BODY), LoopbackPair.CALL_MS);
            RemotingCommand third = RemotingCommand.request(1).withBody(BODY);
            assertReason(
                    CallException.Reason.OVERLOADED, channel.call(third, LoopbackPair.CALL_MS));
            assertFalse(first.isDone());
            assertFalse(second.isDone());
        }
    }

    @Test
    void callsItsClientsOverTheSameConnection() {
        RequestHandler server =
                (channel, request) ->
                        channel.call(
                                        RemotingCommand.request(326).withBody(BODY),
                                        LoopbackPair.CALL_MS)
                                .thenAccept(reply ->
                                        channel.respond(
                                                request.response(reply.code())
                                                        .withBody(reply.body())));
        try (LoopbackPair pair =
                new LoopbackPair(server, LoopbackPair::echo, new RemotingOptions())) {
            RemotingCommand response = call(pair.connect(), RemotingCommand.request(1));
            assertEquals(0, response.code());
            assertArrayEquals(BODY, response.bodyBytes());
            response.release();
        }
    }

    @Test
    void notifiesItsClientsOneWay() {
        LinkedBlockingQueue<String> received = new LinkedBlockingQueue<>();
        RequestHandler server =
                (channel, request) -> {
                    channel.sendOneWay(
                            RemotingCommand.request(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED)
                                    .add("consumerGroup", "g"));
                    LoopbackPair.echo(channel, request);
                };
        RequestHandler client =
                (channel, request) ->
                        received.add(request.isOneWay() + request.requiredText("consumerGroup"));
        try (LoopbackPair pair = new LoopbackPair(server, client, new RemotingOptions())) {
            call(pair.connect(), RemotingCommand.request(1));
            assertEquals("trueg", received.poll());
        }
    }

    @Test
    void keepsAttributesPerConnection() {
        RequestHandler counting =
                (channel, request) -> {
                    Integer seen = channel.attribute(Integer.class);
                    int count = seen == null ? 1 : seen + 1;
                    channel.attach(Integer.class, count);
                    channel.respond(request.response(0).add("count", count));
                };
        try (LoopbackPair pair = pair(counting)) {
            RemotingChannel channel = pair.connect();
            assertEquals(1, call(channel, RemotingCommand.request(1)).requiredInt("count"));
            assertEquals(2, call(channel, RemotingCommand.request(1)).requiredInt("count"));
            assertNull(channel.attribute(Integer.class));
            RemotingChannel other = pair.connect();
            assertEquals(1, call(other, RemotingCommand.request(1)).requiredInt("count"));
        }
    }

    @Test
    void readsNoMoreWhilePaused() throws InterruptedException {
        LinkedBlockingQueue<RemotingChannel> served = new LinkedBlockingQueue<>();
        RequestHandler pausing =
                (channel, request) -> {
                    channel.pauseReading();
                    served.add(channel);
                    LoopbackPair.echo(channel, request);
                };
        try (LoopbackPair pair = pair(pausing)) {
            RemotingChannel channel = pair.connect();
            call(channel, RemotingCommand.request(1));
            RemotingChannel paused = served.take();
            CompletableFuture<RemotingCommand> held =
                    channel.call(RemotingCommand.request(1), LoopbackPair.CALL_MS);
            // Another connection is served meanwhile.
            call(pair.connect(), RemotingCommand.request(1));
            served.take();
            assertNull(served.poll(200, TimeUnit.MILLISECONDS));
            assertFalse(held.isDone());
            paused.resumeReading();
            assertEquals(0, LoopbackPair.get(held).code());
        }
    }

    @Test
    void reportsOversizedResponse() {
        RequestHandler tooMuch =
                (channel, request) ->
                        channel.respond(
                                request.response(0)
                                        .withBody(new byte[RemotingCommand.FRAME_BYTES_MAX]));
        try (LoopbackPair pair = pair(tooMuch)) {
            RemotingCommand response = call(pair.connect(), RemotingCommand.request(11));
            assertEquals(ResponseCode.SYSTEM_ERROR, response.code());
            assertEquals("the response is too long", response.remark());
        }
    }

    @Test
    void failsToConnectWithoutListener() throws IOException {
        try (LoopbackPair pair = pair(LoopbackPair::echo);
                Socket mute = new Socket()) {
            // Bind the port without listening, so that no other process can listen on it.
            mute.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            InetSocketAddress address = (InetSocketAddress) mute.getLocalSocketAddress();
            CallException e =
                    assertThrows(
                            CallException.class,
                            () ->
                                    LoopbackPair.get(
                                            pair.client.connect(address, LoopbackPair.CALL_MS)));
            assertEquals(CallException.Reason.NOT_CONNECTED, e.reason());
        }
    }

    @Test
    void refusesAPortThatIsTaken() {
        try (LoopbackPair pair = pair(LoopbackPair::echo)) {
            assertThrows(
                    IOException.class,
                    () ->
                            RemotingServer.start(
                                    pair.server.address(),
                                    pair.threads,
                                    LoopbackPair::echo,
                                    new RemotingOptions()));
        }
    }

    @Test
    void limitsConnections() {
        RemotingOptions one = new RemotingOptions().connectionsMax(1);
        try (LoopbackPair pair =
                new LoopbackPair(LoopbackPair::echo, LoopbackPair.NO_HANDLERS, one)) {
            RemotingChannel first = pair.connect();
            call(first, RemotingCommand.request(1));
            RemotingChannel second = pair.connect();
            LoopbackPair.await("second is closed", () -> !second.isOpen());
            assertEquals(0, call(first, RemotingCommand.request(1)).code());
        }
    }

    @Test
    void flushesResponsesBeforeClosing() {
        RequestHandler respondAndClose =
                (channel, request) -> {
                    channel.respond(request.response(0).withBody(new byte[3_000_000]));
                    channel.close();
                };
        try (LoopbackPair pair = pair(respondAndClose)) {
            RemotingChannel channel = pair.connect();
            RemotingCommand response = call(channel, RemotingCommand.request(1));
            assertEquals(3_000_000, response.bodyLength());
            response.release();
            LoopbackPair.await("closed", () -> !channel.isOpen());
        }
    }

    @Test
    void namesTheFieldThatIsOutOfRange() {
        FieldException e = FieldException.outOfRange("queueId", "is not a queue of the topic");
        assertEquals("field 'queueId' is not a queue of the topic", e.getMessage());
    }
}
