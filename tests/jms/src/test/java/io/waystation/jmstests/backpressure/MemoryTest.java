package io.waystation.jmstests.backpressure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jmstests.protocols.StompClient;

import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.command.ActiveMQTempQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Tests that a node which is short of memory slows its clients down, and closes none. */
@Tag("jms")
class MemoryTest extends BackPressureFixture {
    private static final int COMPOSITE_PARTS = 100;

    private long expectedCloses = nodes.closes();

    @AfterEach
    void noOtherConnectionWasClosed() {
        assertEquals(List.of(), nodes.dead(), "A node has died");
        assertEquals(expectedCloses, nodes.closes());
    }

    static Stream<Arguments> bursts() {
        return Stream.of(
                Arguments.of(Style.OPENWIRE_NON_PERSISTENT, 12, scaled(500, 2_000)),
                Arguments.of(Style.OPENWIRE_ASYNC, 40, scaled(150, 1_500)));
    }

    @ParameterizedTest
    @MethodSource("bursts")
    void failoverProducersThatDoNotWaitLoseNothing(Style style, int producers, int messages) {
        String options = "jms.useAsyncSend=" + (style == Style.OPENWIRE_ASYNC);
        concurrently(
                producers,
                () -> {
                    Sender sender =
                            closeLater(Sender.on(nodes.connectWithFailover(options), style, queue));
                    sender.send(numbers(messages), 10 * KB);
                    sender.leave();
                });
        awaitDepth(queue, (long) producers * messages);
    }

    @ParameterizedTest
    @EnumSource(names = {"OPENWIRE", "AMQP", "STOMP"})
    void tenProducersSendLargeMessagesAtOnce(Style style) {
        int messages = scaled(1, 3);
        CyclicBarrier start = new CyclicBarrier(10);
        concurrently(
                10,
                () -> {
                    Sender sender = sender(style, queue);
                    start.await();
                    sender.send(numbers(messages), scaled(6, 10) * MB);
                });
        awaitDepth(queue, 10L * messages);
    }

    @Test
    void aTextForManyQueuesIsStoredOnce() throws Exception {
        List<String> queues = numbers(COMPOSITE_PARTS).stream().map(part -> queue + part).toList();
        int bytes = scaled(5, 25) * MB;
        Sender sender = sender(Style.OPENWIRE, String.join(",", queues));
        long before = nodes.diskWrittenBytes();
        promptly(() -> sender.send("large", bytes));
        long written = nodes.diskWrittenBytes() - before;
        // The store writes a body to its journal as well as to its log.
        assertTrue(written < 5L * bytes, written + " bytes were written");
        expectIn(queues.getFirst(), "large");
        awaitDepth(queues.getFirst(), 0);
        expectIn(queues.getLast(), "large");
    }

    @Test
    void smallCompressedBodiesDoNotExhaustTheHeap() {
        int producers = scaled(10, 24);
        int bytes = scaled(20, 40) * MB;
        CyclicBarrier start = new CyclicBarrier(producers);
        concurrently(
                producers,
                () -> {
                    Session session = connect("openwire", "useCompression=true").createSession();
                    BytesMessage zeros = session.createBytesMessage();
                    zeros.writeBytes(new byte[bytes]);
                    zeros.reset();
                    MessageProducer producer = session.createProducer(session.createQueue(queue));
                    start.await();
                    producer.send(zeros);
                });
        awaitDepth(queue, producers);
    }

    @Test
    void producersThatWaitForAFullQueueDoNotStopOthers() throws Exception {
        fill(queue, FOR_EVER);
        List<CompletableFuture<Void>> blocked = new ArrayList<>();
        long messages = 1;
        for (Style style : Style.values()) {
            for (int bytes : List.of(50 * KB, scaled(4, 10) * MB)) {
                List<String> labels = numbers(bytes < MB ? scaled(40, 200) : 2);
                Sender sender = sender(style, queue);
                blocked.add(Background.start(() -> sender.send(labels, bytes)));
                messages += labels.size();
            }
        }
        assertDepthStays(queue, 1);
        for (Style style : Style.heard()) {
            promptly(() -> sender(style, other).send("large", scaled(5, 20) * MB));
        }
        nodes.limit(queue, 0, FOR_EVER);
        Background.finish(blocked, WAIT);
        awaitDepth(queue, messages);
    }

    @Test
    void aPausedClientHoldsLittleMemoryAndIsNotTakenForSilent() throws Exception {
        fill(queue, 0);
        StompClient client = stomp("heart-beat:1000,0");
        Flood flood = new Flood(new Sender.Stomp(client, false, "/queue/" + queue));

        flood.awaitPause();

        await().during(Duration.ofSeconds(5)).until(() -> nodes.closes() == expectedCloses);
        assertTrue(nodes.memoryBytes() < (Nodes.HEAP_MIB << 20) / 8, "The sends fill the heap");
        nodes.limit(queue, 0, 0);
        int sent = flood.end();
        client.confirm("DISCONNECT", "");
        awaitDepth(queue, 1 + sent);
    }

    /** Together, the frames exceed the memory for sends, so one of them must overdraw it. */
    @Test
    void clientsThatTrickleLargeFramesDoNotStopOthers() {
        Background.finish(overtakeThreeTricklers(scaled(16, 24) * MB), WAIT);
        awaitDepth(queue, 3);
    }

    /** Together, the frames exceed even the overdraft, so the third cannot give up its turn. */
    @Test
    @Tag("full")
    void aTricklerThatWithholdsTheLastMemoryIsClosedAfterAMinute() {
        expectedCloses++;

        List<CompletableFuture<Void>> tricklers = overtakeThreeTricklers(40 * MB);

        await().until(() -> tricklers.stream().allMatch(CompletableFuture::isDone));
        assertEquals(
                1, tricklers.stream().filter(CompletableFuture::isCompletedExceptionally).count());
        awaitDepth(queue, 2);
    }

    /** Returns the clients, which complete their frames once others have sent large messages. */
    private List<CompletableFuture<Void>> overtakeThreeTricklers(int bytes) {
        CountDownLatch begun = new CountDownLatch(3);
        CountDownLatch overtaken = new CountDownLatch(1);
        Background.Action trickler =
                () -> {
                    StompClient client = stomp();
                    client.write(
                            "SEND\nreceipt:r\ndestination:/queue/"
                                    + queue
                                    + "\ncontent-length:"
                                    + bytes
                                    + "\n\n");
                    int left = 10 * KB;
                    client.write("x".repeat(bytes - left));
                    begun.countDown();
                    for (; left > 0 && !overtaken.await(100, TimeUnit.MILLISECONDS); left--) {
                        client.write("x");
                    }
                    client.write("x".repeat(left) + "\0");
                    client.expect("RECEIPT");
                };
        List<CompletableFuture<Void>> tricklers =
                Stream.generate(() -> Background.start(trickler)).limit(3).toList();
        promptly(begun::await);
        for (Style style : Style.heard()) {
            promptly(() -> sender(style, other).send("large", 5 * MB));
        }
        overtaken.countDown();
        return tricklers;
    }

    @Test
    void stalledSubscribersOfLargeMessagesDoNotStopAConsumerOfSmallOnes() throws Exception {
        String topic = "destination:/topic/" + name;
        String body = "x".repeat(scaled(8, 16) * MB);
        Deque<StompClient> stalled = new ConcurrentLinkedDeque<>();
        int subscribers = scaled(40, 60);
        while (stalled.size() < subscribers) {
            stalled.add(stomp());
            stalled.getLast().confirm("SUBSCRIBE", "", "id:s", "ack:client", topic);
        }
        stomp().confirm("SEND", body, topic, "content-length:" + body.length());
        await().until(() -> stalled.stream().anyMatch(MemoryTest::hasUnreadBytes));
        store(queue, numbers(100));
        receiver("openwire", queue).expect(numbers(100));
        concurrently(
                subscribers,
                () -> {
                    StompClient subscriber = stalled.pop();
                    subscriber.socket.setSoTimeout(0);
                    assertEquals(body.length(), subscriber.expect("MESSAGE").body().length());
                    subscriber.confirm("DISCONNECT", "");
                });
    }

    private static boolean hasUnreadBytes(StompClient client) {
        try {
            return client.socket.getInputStream().available() > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theNodeDoesNotRememberEachTemporaryQueueForEachConnection() throws Exception {
        int connections = scaled(30, 900);
        List<ActiveMQConnection> all = new ArrayList<>();
        List<ActiveMQTempQueue> temporaries = new ArrayList<>();
        while (all.size() < connections) {
            all.add((ActiveMQConnection) connect("openwire"));
            Session session = all.getLast().createSession();
            for (int i = 0; i < 900 / connections; i++) {
                temporaries.add((ActiveMQTempQueue) session.createTemporaryQueue());
            }
        }
        assertReplyArrives(
                all.getLast().createSession(),
                temporaries.getLast(),
                all.getFirst().createSession());
        // The client takes a temporary queue for deleted unless an advisory has announced it.
        await().until(() -> temporaries.stream().noneMatch(all.getFirst()::isDeleted));
        long addresses = nodes.instances("JmsAddress") + nodes.instances("QueueAddress");
        assertTrue(
                addresses >= temporaries.size() && addresses < 5L * temporaries.size(),
                addresses + " addresses are in the heap");
    }

    private void assertReplyArrives(Session requester, Queue replies, Session server)
            throws JMSException {
        Message request = requester.createMessage();
        request.setJMSReplyTo(replies);
        requester.createProducer(requester.createQueue(queue)).send(request);
        Message received =
                server.createConsumer(server.createQueue(queue)).receive(WAIT.toMillis());
        server.createProducer(received.getJMSReplyTo()).send(server.createTextMessage("reply"));
        assertEquals(
                "reply",
                requester.createConsumer(replies).receive(WAIT.toMillis()).getBody(String.class));
    }
}
