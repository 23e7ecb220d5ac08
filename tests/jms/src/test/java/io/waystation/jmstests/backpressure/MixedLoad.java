package io.waystation.jmstests.backpressure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.util.stream.Collectors.joining;

import io.waystation.system.drill.QueuePlugins;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * One seeded round of mixed clients on healthy nodes. The seed determines the queues and what each
 * client does; the timing is the machine's. Not thread-safe.
 */
final class MixedLoad implements AutoCloseable {
    private static final int SMALLEST_BYTES = 100;
    private static final int ORDINARY_BYTES_MAX = 100_000;
    private static final int LARGE_BYTES_MIN = 1_000_000;
    private static final Duration SLOW_READ = Duration.ofMillis(3);
    private static final Duration QUIET_PAUSE = Duration.ofMillis(50);

    /**
     * The dimensions of a round.
     *
     * @param connections the senders and the receivers, of which each queue has one
     * @param largeSenders how many of the senders have one large body instead of a burst
     * @param limit how long the clients may take for each phase
     */
    record Size(
            int connections,
            int queues,
            int burstMessagesMax,
            int burstBytesMax,
            int largeSenders,
            int largestBytes,
            Duration limit) {}

    private enum Room {
        UNLIMITED,
        BLOCKING,
        REFUSING
    }

    private enum Pace {
        PROMPT,
        SLOW,
        STALLED
    }

    /** A queue, and the labels of the sends to it that have returned without an error. */
    private record Lane(String queue, Room room, Receiver receiver, Set<String> owed) {}

    private record Burst(
            String name, Style style, List<Lane> lanes, int messages, int bytes, boolean hangsUp) {
        boolean meets(Room room) {
            return lanes.stream().anyMatch(lane -> lane.room == room);
        }

        boolean canWait() {
            return meets(Room.BLOCKING) || meets(Room.REFUSING);
        }

        @Override
        public String toString() {
            return "%s: %d times %d bytes as %s to %s"
                    .formatted(
                            name, messages, bytes, style, lanes.stream().map(Lane::room).toList());
        }
    }

    private final Nodes nodes;
    private final Size size;
    private final Random random;
    private final String name = "MIXED." + UUID.randomUUID();
    private final List<Lane> lanes = new ArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final CountDownLatch start = new CountDownLatch(1);
    private final CountDownLatch resumption = new CountDownLatch(1);
    private final CountDownLatch end = new CountDownLatch(1);

    private MixedLoad(Nodes nodes, Size size, long seed) {
        this.nodes = nodes;
        this.size = size;
        // The first numbers of Random hardly differ between neighboring seeds.
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    /** Runs a round. A failure names the seed. */
    static void run(Nodes nodes, Size size, long seed) {
        try (MixedLoad load = new MixedLoad(nodes, size, seed)) {
            load.run();
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "-Dbackpressure.seed=" + seed + " fails; dead nodes: " + nodes.dead(), e);
        }
    }

    private void run() throws Exception {
        long closes = nodes.closes();
        long droppedSends = nodes.droppedSends();
        List<CompletableFuture<Void>> quiet = new ArrayList<>();
        for (Style style : Style.heard()) {
            quiet.add(startQuietClient(style));
        }
        while (lanes.size() < size.queues) {
            lanes.add(openLane(lanes.size()));
        }
        List<CompletableFuture<Void>> free = new ArrayList<>();
        List<CompletableFuture<Void>> waiting = new ArrayList<>();
        for (int i = 0; i < size.connections - size.queues; i++) {
            Burst burst = planBurst(i);
            (burst.canWait() ? waiting : free).add(connect(burst));
        }
        start.countDown();
        // Neither stalled readers nor full queues may stop the senders to other queues.
        Background.finish(free, size.limit);
        resumption.countDown();
        Background.finish(waiting, size.limit);
        for (Lane lane : lanes) {
            assertDelivered(lane);
        }
        end.countDown();
        Background.finish(quiet, size.limit);
        assertEquals(List.of(), nodes.dead(), "Dead nodes");
        assertEquals(closes, nodes.closes(), "Connections that a node has closed");
        assertEquals(droppedSends, nodes.droppedSends(), "Dropped sends");
        BackPressureFixture.await()
                .untilAsserted(
                        () -> assertEquals(0, nodes.memoryBytes(), "Memory that was not returned"));
    }

    private CompletableFuture<Void> startQuietClient(Style style) throws Exception {
        String queue = name + ".QUIET." + style;
        Sender sender = closeLater(Sender.open(nodes, style, queue));
        Receiver receiver = closeLater(new Receiver(nodes, style.protocol, queue, () -> {}));
        return Background.start(() -> {
            for (int i = 0; !end.await(QUIET_PAUSE.toMillis(), TimeUnit.MILLISECONDS); i++) {
                sender.send("quiet-" + i, SMALLEST_BYTES);
                receiver.expect(List.of("quiet-" + i));
            }
        });
    }

    /** Every round has each kind of room. Half of its queues are unlimited. */
    private Lane openLane(int number) throws Exception {
        String queue = name + "." + number;
        Room room =
                List.of(Room.UNLIMITED, Room.BLOCKING, Room.UNLIMITED, Room.REFUSING)
                        .get(number % 4);
        if (room != Room.UNLIMITED) {
            nodes.limit(
                    queue,
                    random.nextInt(5, 50),
                    room == Room.BLOCKING ? BackPressureFixture.FOR_EVER : 0);
        }
        Background.Action pause =
                switch (pick(List.of(Pace.values()))) {
                    case PROMPT -> () -> {};
                    case SLOW -> () -> LockSupport.parkNanos(SLOW_READ.toNanos());
                    case STALLED -> resumption::await;
                };
        Receiver receiver =
                closeLater(new Receiver(nodes, pick(QueuePlugins.PROTOCOLS), queue, pause));
        return new Lane(queue, room, receiver, ConcurrentHashMap.newKeySet());
    }

    private Burst planBurst(int number) {
        Style style = pick(List.of(Style.values()));
        boolean isComposite = !style.protocol.equals("amqp") && random.nextInt(4) == 0;
        // A refusal ends a STOMP connection, and Qpid JMS hides that of a lone asynchronous send.
        boolean avoidsRefusal = style == Style.STOMP || style == Style.AMQP_ASYNC;
        List<Lane> targets = new ArrayList<>(lanes);
        targets.removeIf(lane -> avoidsRefusal && lane.room == Room.REFUSING);
        Collections.shuffle(targets, random);
        int bytes =
                number == 0
                        ? size.largestBytes
                        : number < size.largeSenders
                                ? between(LARGE_BYTES_MIN, size.largestBytes)
                                : between(SMALLEST_BYTES, ORDINARY_BYTES_MAX);
        int messages =
                Math.clamp(
                        size.burstBytesMax / bytes, 1, random.nextInt(size.burstMessagesMax) + 1);
        return new Burst(
                "sender" + number,
                style,
                targets.subList(0, isComposite ? 3 : 1),
                messages,
                bytes,
                random.nextInt(3) == 0);
    }

    /**
     * Connects a sender, which sends at the start and closes without waiting for its last sends.
     */
    private CompletableFuture<Void> connect(Burst burst) throws Exception {
        String destination = burst.lanes.stream().map(Lane::queue).collect(joining(","));
        Sender sender = closeLater(Sender.open(nodes, burst.style, destination));
        return Background.start(() -> {
            start.await();
            for (int i = 0; i < burst.messages; i++) {
                send(sender, burst, burst.name + "-" + i);
            }
            if (burst.hangsUp) {
                sender.hangUp();
            } else {
                sender.leave();
            }
        });
    }

    private static void send(Sender sender, Burst burst, String label) {
        try {
            sender.send(label, burst.bytes);
            burst.lanes.forEach(lane -> lane.owed.add(label));
        } catch (Sender.Refused e) {
            assertTrue(burst.style.isHeard() && burst.meets(Room.REFUSING), burst + " got " + e);
        } catch (Exception e) {
            throw new AssertionError(burst.toString(), e);
        }
    }

    private void assertDelivered(Lane lane) throws InterruptedException {
        Set<String> missing = new TreeSet<>(lane.owed);
        while (!missing.isEmpty()) {
            String label = lane.receiver.poll(size.limit);
            assertNotNull(
                    label,
                    () ->
                            "%s (%s) lacks %d of %d, such as %s"
                                    .formatted(
                                            lane.queue,
                                            lane.room,
                                            missing.size(),
                                            lane.owed.size(),
                                            missing.iterator().next()));
            assertTrue(
                    missing.remove(label),
                    () -> label + " was repeated or refused in " + lane.queue);
        }
    }

    /** Returns a number of which each order of magnitude is equally likely. */
    private int between(int min, int max) {
        return (int) (min * Math.pow((double) max / min, random.nextDouble()));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private <T extends AutoCloseable> T closeLater(T client) {
        opened.add(client);
        return client;
    }

    @Override
    public void close() {
        end.countDown();
        resumption.countDown();
        opened.forEach(Background::close);
        nodes.clear(name);
    }
}
