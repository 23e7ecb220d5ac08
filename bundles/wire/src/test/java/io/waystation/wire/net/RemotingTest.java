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

    private static Ends ends(RequestHandler onServer) {
        return new Ends(onServer, Ends.NOTHING, new RemotingOptions());
    }

    private static RemotingCommand call(RemotingChannel channel, RemotingCommand request) {
        return Ends.get(channel.call(request, Ends.CALL_MS));
    }

    @ParameterizedTest
    @EnumSource
    void answersInTheSerialisationOfTheRequest(Serialization serialization) {
        try (Ends ends = ends(Ends::echo)) {
            RemotingCommand request =
                    RemotingCommand.request(310, serialization).add("a", "x").withBody(BODY);
            RemotingCommand response = call(ends.connect(), request);
            assertEquals(serialization, response.serialization());
            assertEquals(RemotingCommand.VERSION, response.version());
            assertEquals("x", response.requiredText("a"));
            assertArrayEquals(BODY, response.bodyBytes());
            response.release();
        }
    }

    @Test
    void resetsOnlyTheConnectionsToOneAddressAndOtherwiseClosesGracefully() throws IOException {
        try (Ends ends = ends(Ends::echo);
                RawClient first = new RawClient(ends.server.address())) {
            Ends.await("accepted", () -> ends.server.connectionCount() == 1);
            ends.server.resetConnectionsTo(InetAddress.getByName("127.0.0.2"));
            first.send(RawClient.frame(RemotingCommand.request(310, Serialization.JSON)));
            first.receive().release();

            ends.server.resetConnectionsTo(ends.server.address().getAddress());
            assertThrows(SocketException.class, first::receive);

            try (RawClient second = new RawClient(ends.server.address())) {
                second.send(RawClient.frame(RemotingCommand.request(310, Serialization.JSON)));
                second.receive().release();
                ends.server.sendAway();
                assertThrows(EOFException.class, second::receive);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4095, 4096, 4097, 65_536, 1_000_000, 15_000_000})
    void carriesBodiesOfEverySize(int length) {
        try (Ends ends = ends(Ends::echo)) {
            byte[] body = new byte[length];
            for (int i = 0; i < length; i++) {
                body[i] = (byte) (i * 31);
            }
            RemotingChannel channel = ends.connect();
            for (int round = 0; round < 3; round++) {
                RemotingCommand response =
                        call(channel, RemotingCommand.request(1).withBody(body.clone()));
                assertArrayEquals(body, response.bodyBytes());
                response.release();
            }
        }
    }

    @Test
    void answersManyRequestsInFlightInAnyOrder() {
        List<Runnable> answers = Collections.synchronizedList(new ArrayList<>());
        int count = 2_000;
        RequestHandler lastFirst =
                (channel, request) -> {
                    RemotingCommand response = request.response(0);
                    response.add("n", request.requiredInt("n"));
                    answers.add(() -> channel.respond(response));
                };
        try (Ends ends = ends(lastFirst)) {
            RemotingChannel channel = ends.connect();
            List<CompletableFuture<RemotingCommand>> calls = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                RemotingCommand request = RemotingCommand.request(1).add("n", i);
                calls.add(channel.call(request, Ends.CALL_MS));
            }
            Ends.await("all requests", () -> answers.size() == count);
            Collections.reverse(answers);
            answers.subList(0, count / 2).forEach(Runnable::run);
            IoThreads.together(() -> answers.subList(count / 2, count).forEach(Runnable::run));
            for (int i = 0; i < count; i++) {
                assertEquals(i, Ends.get(calls.get(i)).requiredInt("n"));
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
        try (Ends ends = ends(slices)) {
            RemotingCommand response = call(ends.connect(), RemotingCommand.request(11));
            assertEquals(9_004, response.bodyLength());
            assertEquals('b', response.body().getByte(response.body().readerIndex()));
            response.release();
        }
    }

    @Test
    void refusesUnknownCodes() {
        try (Ends ends = ends(new RequestRouter().on(1, Ends::echo))) {
            RemotingChannel channel = ends.connect();
            RemotingCommand response = call(channel, RemotingCommand.request(9999).withBody(BODY));
            assertEquals(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, response.code());
            assertEquals(" request type 9999 not supported", response.remark());
            assertEquals(0, call(channel, RemotingCommand.request(1)).code());
        }
    }

    @Test
    void answersAHandlersFailureAndGoesOn() {
        RequestHandler failing =
                (channel, request) -> {
                    switch (request.code()) {
                        case 1 -> request.requiredLong("offset");
                        case 2 -> throw new IllegalStateException("x".repeat(1000));
                        case 3 -> throw new StackOverflowError();
                        case 4 -> throw new IOException("disk");
                        default -> Ends.echo(channel, request);
                    }
                };
        try (Ends ends = ends(failing)) {
            RemotingChannel other = ends.connect();
            RemotingChannel channel = ends.connect();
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
    void answersNoOneWayRequest() {
        LinkedBlockingQueue<Integer> served = new LinkedBlockingQueue<>();
        RequestHandler handler =
                (channel, request) -> {
                    served.add(request.opaque());
                    Ends.echo(channel, request);
                };
        try (Ends ends = ends(handler)) {
            RemotingChannel channel = ends.connect();
            channel.sendOneWay(RemotingCommand.request(15).withBody(BODY));
            channel.sendOneWay(RemotingCommand.request(15).withBody(new byte[9999]));
            // Its answer comes first and is the only one.
            assertEquals(0, call(channel, RemotingCommand.request(1)).code());
            assertEquals(3, served.size());
        }
    }

    @Test
    void failsACallWithoutAnAnswerInTime() {
        LinkedBlockingQueue<RemotingCommand> held = new LinkedBlockingQueue<>();
        RequestHandler late =
                (channel, request) -> {
                    if (request.code() == 1) {
                        held.add(request.response(0).withBody(request.body().retain()));
                    } else {
                        channel.respond(held.remove());
                        Ends.echo(channel, request);
                    }
                };
        try (Ends ends = ends(late)) {
            RemotingChannel channel = ends.connect();
            RemotingCommand request = RemotingCommand.request(1).withBody(BODY);
            assertReason(CallException.Reason.TIMEOUT, channel.call(request, 50));
            // The late answer finds nobody and harms nobody.
            assertEquals(0, call(channel, RemotingCommand.request(2)).code());
        }
    }

    private static void assertReason(
            CallException.Reason reason, CompletableFuture<RemotingCommand> call) {
        assertEquals(reason, assertThrows(CallException.class, () -> Ends.get(call)).reason());
    }

    @Test
    void failsCallsWhenTheConnectionIsLost() {
        try (Ends ends = ends((channel, request) -> channel.close())) {
            RemotingChannel channel = ends.connect();
            AtomicInteger closed = new AtomicInteger();
            channel.onClose(closed::incrementAndGet);
            RemotingCommand request = RemotingCommand.request(1).withBody(BODY);
            assertReason(CallException.Reason.CLOSED, channel.call(request, Ends.CALL_MS));
            Ends.await("closed", () -> closed.get() == 1);
            assertFalse(channel.isOpen());
            channel.onClose(closed::incrementAndGet);
            Ends.await("closed again", () -> closed.get() == 2);
            assertReason(
                    CallException.Reason.CLOSED,
                    channel.call(RemotingCommand.request(1).withBody(BODY), Ends.CALL_MS));
            channel.respond(RemotingCommand.request(1).response(0).withBody(BODY));
            Ends.await("server", () -> ends.server.connectionCount() == 0);
        }
    }

    @Test
    void boundsCallsInFlight() {
        RequestHandler silent = (channel, request) -> {};
        RemotingOptions two = new RemotingOptions().callsMax(2);
        try (Ends ends = new Ends(silent, Ends.NOTHING, new RemotingOptions(), two)) {
            RemotingChannel channel = ends.connect();
            CompletableFuture<RemotingCommand> first =
                    channel.call(RemotingCommand.request(1), Ends.CALL_MS);
            // One that is over has given its place back.
            for (int i = 0; i < 3; i++) {
                RemotingCommand brief = RemotingCommand.request(1).withBody(BODY);
                assertReason(CallException.Reason.TIMEOUT, channel.call(brief, 50));
            }
            CompletableFuture<RemotingCommand> second =
                    channel.call(RemotingCommand.request(1).withBody(BODY), Ends.CALL_MS);
            RemotingCommand third = RemotingCommand.request(1).withBody(BODY);
            assertReason(CallException.Reason.OVERLOADED, channel.call(third, Ends.CALL_MS));
            assertFalse(first.isDone());
            assertFalse(second.isDone());
        }
    }

    @Test
    void callsItsClientsOverTheSameConnection() {
        RequestHandler server =
                (channel, request) ->
                        channel.call(RemotingCommand.request(326).withBody(BODY), Ends.CALL_MS)
                                .thenAccept(
                                        answer ->
                                                channel.respond(
                                                        request.response(answer.code())
                                                                .withBody(answer.body())));
        try (Ends ends = new Ends(server, Ends::echo, new RemotingOptions())) {
            RemotingCommand response = call(ends.connect(), RemotingCommand.request(1));
            assertEquals(0, response.code());
            assertArrayEquals(BODY, response.bodyBytes());
            response.release();
        }
    }

    @Test
    void notifiesItsClientsOneWay() {
        LinkedBlockingQueue<String> heard = new LinkedBlockingQueue<>();
        RequestHandler server =
                (channel, request) -> {
                    channel.sendOneWay(
                            RemotingCommand.request(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED)
                                    .add("consumerGroup", "g"));
                    Ends.echo(channel, request);
                };
        RequestHandler client =
                (channel, request) ->
                        heard.add(request.isOneWay() + request.requiredText("consumerGroup"));
        try (Ends ends = new Ends(server, client, new RemotingOptions())) {
            call(ends.connect(), RemotingCommand.request(1));
            assertEquals("trueg", heard.poll());
        }
    }

    @Test
    void keepsWhatIsAttachedUntilTheConnectionCloses() {
        RequestHandler counting =
                (channel, request) -> {
                    Integer seen = channel.attribute(Integer.class);
                    int count = seen == null ? 1 : seen + 1;
                    channel.attach(Integer.class, count);
                    channel.respond(request.response(0).add("count", count));
                };
        try (Ends ends = ends(counting)) {
            RemotingChannel channel = ends.connect();
            assertEquals(1, call(channel, RemotingCommand.request(1)).requiredInt("count"));
            assertEquals(2, call(channel, RemotingCommand.request(1)).requiredInt("count"));
            assertNull(channel.attribute(Integer.class));
            RemotingChannel other = ends.connect();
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
                    Ends.echo(channel, request);
                };
        try (Ends ends = ends(pausing)) {
            RemotingChannel channel = ends.connect();
            call(channel, RemotingCommand.request(1));
            RemotingChannel paused = served.take();
            CompletableFuture<RemotingCommand> held =
                    channel.call(RemotingCommand.request(1), Ends.CALL_MS);
            // Another connection is served meanwhile.
            call(ends.connect(), RemotingCommand.request(1));
            served.take();
            assertNull(served.poll(200, TimeUnit.MILLISECONDS));
            assertFalse(held.isDone());
            paused.resumeReading();
            assertEquals(0, Ends.get(held).code());
        }
    }

    @Test
    void saysThatAResponseIsTooLong() {
        RequestHandler tooMuch =
                (channel, request) ->
                        channel.respond(
                                request.response(0)
                                        .withBody(new byte[RemotingCommand.FRAME_BYTES_MAX]));
        try (Ends ends = ends(tooMuch)) {
            RemotingCommand response = call(ends.connect(), RemotingCommand.request(11));
            assertEquals(ResponseCode.SYSTEM_ERROR, response.code());
            assertEquals("the response is too long", response.remark());
        }
    }

    @Test
    void failsToConnectWhereNobodyListens() throws IOException {
        try (Ends ends = ends(Ends::echo);
                Socket mute = new Socket()) {
            // Its port is taken, so that no stranger can come to listen there.
            mute.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            InetSocketAddress there = (InetSocketAddress) mute.getLocalSocketAddress();
            CallException e =
                    assertThrows(
                            CallException.class,
                            () -> Ends.get(ends.client.connect(there, Ends.CALL_MS)));
            assertEquals(CallException.Reason.NOT_CONNECTED, e.reason());
        }
    }

    @Test
    void refusesAPortThatIsTaken() {
        try (Ends ends = ends(Ends::echo)) {
            assertThrows(
                    IOException.class,
                    () ->
                            RemotingServer.start(
                                    ends.server.address(),
                                    ends.threads,
                                    Ends::echo,
                                    new RemotingOptions()));
        }
    }

    @Test
    void boundsItsConnections() {
        RemotingOptions one = new RemotingOptions().connectionsMax(1);
        try (Ends ends = new Ends(Ends::echo, Ends.NOTHING, one)) {
            RemotingChannel first = ends.connect();
            call(first, RemotingCommand.request(1));
            RemotingChannel second = ends.connect();
            Ends.await("second is closed", () -> !second.isOpen());
            assertEquals(0, call(first, RemotingCommand.request(1)).code());
        }
    }

    @Test
    void writesWhatWasAnsweredBeforeItCloses() {
        RequestHandler lastWords =
                (channel, request) -> {
                    channel.respond(request.response(0).withBody(new byte[3_000_000]));
                    channel.close();
                };
        try (Ends ends = ends(lastWords)) {
            RemotingChannel channel = ends.connect();
            RemotingCommand response = call(channel, RemotingCommand.request(1));
            assertEquals(3_000_000, response.bodyLength());
            response.release();
            Ends.await("closed", () -> !channel.isOpen());
        }
    }

    @Test
    void namesTheFieldThatIsOutOfRange() {
        FieldException e = FieldException.outOfRange("queueId", "is not a queue of the topic");
        assertEquals("field 'queueId' is not a queue of the topic", e.getMessage());
    }
}
