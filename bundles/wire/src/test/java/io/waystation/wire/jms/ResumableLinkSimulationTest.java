package io.waystation.wire.jms;

import static io.waystation.wire.jms.RecordingDriver.SUCCESS;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.ResponseCode;
import io.waystation.wire.jms.RecordingDriver.Call;
import io.waystation.wire.jms.RecordingDriver.Socket;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Runs a link against a model of the broker, with seeded losses of sockets and responses. */
final class ResumableLinkSimulationTest {
    private static final int SEEDS = 200;
    private static final int STEPS = 400;
    private static final int MESSAGES = 30;

    @Test
    void sendsTakeEffectOnceAndInOrderAndNoDeliveryIsLostOrRepeated() {
        int repeats = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Run run = new Run(seed);
            assertDoesNotThrow(run::playAndCheck, "Seed " + seed);
            repeats += run.broker.repeats;
        }
        assertTrue(repeats > SEEDS, "Only " + repeats + " requests reached the broker twice");
    }

    /** The broker refuses some sends, so that their outcomes differ. */
    private static boolean isRefused(int send) {
        return send % 7 == 3;
    }

    /** The broker's side of the protocol. Its messages are numbers in the field {@code INDEX}. */
    private static final class Broker {
        final List<Integer> stored = new ArrayList<>();
        final Deque<Integer> queue =
                new ArrayDeque<>(IntStream.range(0, MESSAGES).boxed().toList());
        final NavigableMap<Long, Integer> delivered = new TreeMap<>();
        final Map<Long, Integer> outcomes = new HashMap<>();
        Socket socket = new Socket();
        long attempt;
        long lastDeliveryId;
        int repeats;

        void connect(Socket next, JmsFields request) {
            assertTrue(request.get(JmsField.ATTEMPT) > attempt, "The attempt must increase");
            attempt = request.get(JmsField.ATTEMPT);
            socket = next;
            NavigableMap<Long, Integer> lost =
                    delivered.tailMap(request.get(JmsField.LAST_DELIVERY), false);
            lost.descendingMap().values().forEach(queue::addFirst);
            lost.clear();
        }

        int send(JmsFields request) {
            long sequence = request.get(JmsField.SEQUENCE);
            Integer earlier = outcomes.get(sequence);
            if (earlier != null) {
                repeats++;
                return earlier;
            }
            assertEquals(outcomes.size() + 1, sequence, "A request has overtaken another");
            int send = request.get(JmsField.INDEX);
            int code = isRefused(send) ? JmsError.FULL.code() : ResponseCode.SUCCESS;
            if (code == ResponseCode.SUCCESS) {
                stored.add(send);
            }
            outcomes.put(sequence, code);
            return code;
        }

        JmsFields deliver() {
            int message = queue.remove();
            delivered.put(++lastDeliveryId, message);
            return new JmsFields()
                    .with(JmsField.DELIVERY_ID, lastDeliveryId)
                    .with(JmsField.INDEX, message);
        }
    }

    private static final class Run {
        final Broker broker = new Broker();
        private final RecordingDriver driver = new RecordingDriver();
        private final ResumableLink<Socket, Call> link = driver.link;
        private final List<Socket> sockets = new ArrayList<>();
        private final List<Call> sends = new ArrayList<>();

        /** The position in {@link #sockets} of the latest socket when each credit was granted. */
        private final Map<Call, Integer> grants = new HashMap<>();

        private final Random random;
        private int sendCount;

        Run(int seed) {
            random = new Random(seed);
        }

        void playAndCheck() {
            reconnect(false);
            for (int step = 0; step < STEPS; step++) {
                step();
            }
            finish();
            assertEquals(
                    IntStream.range(0, sendCount).filter(send -> !isRefused(send)).boxed().toList(),
                    broker.stored);
            for (int send = 0; send < sendCount; send++) {
                assertEquals(List.of(isRefused(send) ? "FULL" : SUCCESS), sends.get(send).outcomes);
            }
            grants.keySet().forEach(grant -> assertEquals(1, grant.outcomes.size()));
            assertEquals(
                    IntStream.range(0, MESSAGES).boxed().toList(),
                    driver.pushed.stream().map(item -> item.get(JmsField.INDEX)).toList());
        }

        private void step() {
            Socket any = sockets.get(Math.max(0, sockets.size() - 1 - random.nextInt(3)));
            switch (random.nextInt(20)) {
                case 0, 1, 2 -> nextSend().run();
                case 3 -> link.defer(nextSend());
                case 4 -> grants.put(driver.submit(JmsOperation.FLOW), sockets.size() - 1);
                case 5, 6, 7, 8, 9 -> serve(random.nextInt(20) == 0);
                case 10 -> deliver();
                case 11, 12, 13 -> read(sockets.getLast());
                case 14, 15 -> read(any);
                case 16 -> breakSocket(any);
                default -> reconnect(random.nextInt(4) == 0);
            }
        }

        /** Lets all that is left arrive, without further faults. */
        private void finish() {
            link.submitDeferred();
            Socket socket;
            do {
                reconnect(false);
                socket = broker.socket;
                serve(false);
                deliver();
                read(socket);
            } while (socket.isClosed
                    || !socket.written.isEmpty()
                    || !socket.unread.isEmpty()
                    || !broker.queue.isEmpty());
        }

        private Runnable nextSend() {
            JmsFields fields = new JmsFields().with(JmsField.INDEX, sendCount++);
            return () -> sends.add(link.submit(JmsOperation.SEND, fields));
        }

        private void reconnect(boolean losesResponse) {
            if (link.isConnected()) {
                return;
            }
            JmsFields request = link.resume(new JmsFields());
            long confirmed =
                    sends.stream()
                            .filter(send -> send.outcomes.contains(SUCCESS))
                            .mapToLong(Call::sequence)
                            .max()
                            .orElse(0);
            assertEquals(confirmed, request.get(JmsField.SEQUENCE, 0L));
            Socket socket = losesResponse ? new Socket() : driver.connect(1);
            broker.connect(socket, request);
            sockets.add(socket);
        }

        /** The broker continues to read a socket that the client has closed, until the next one. */
        private void serve(boolean stepsDown) {
            Socket socket = broker.socket;
            Call call = socket.written.poll();
            if (call == null) {
                return;
            }
            int code = execute(call);
            // A master that steps down may have stored the request.
            socket.unread.add(() ->
                    driver.respond(socket, call, stepsDown ? JmsError.RECONNECT.code() : code));
        }

        private int execute(Call call) {
            if (call.operation() == JmsOperation.SEND) {
                return broker.send(call.fields());
            }
            assertEquals(sockets.size() - 1, grants.get(call), "Credit has outlived its socket");
            return ResponseCode.SUCCESS;
        }

        private void deliver() {
            if (!broker.queue.isEmpty()) {
                Socket socket = broker.socket;
                JmsFields item = broker.deliver();
                socket.unread.add(() -> driver.push(socket, item));
            }
        }

        private static void read(Socket socket) {
            if (!socket.unread.isEmpty()) {
                socket.unread.remove().run();
            }
        }

        private void breakSocket(Socket socket) {
            if (socket.written.isEmpty()) {
                link.detach(socket, "The socket was closed");
            } else {
                link.onResponse(socket, socket.written.element(), null, new IOException("Reset"));
            }
        }
    }
}
