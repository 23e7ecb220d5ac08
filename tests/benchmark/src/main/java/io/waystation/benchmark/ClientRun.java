package io.waystation.benchmark;

import com.sun.management.OperatingSystemMXBean;

import io.waystation.system.server.ProcessCost;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * The main class of a client process that {@link ClientComparison} starts. It warms up, measures,
 * and prints the line {@code RESULT messages seconds cpuSeconds failed serverCpuSeconds}.
 */
final class ClientRun {
    private static final int IN_FLIGHT = 1024;
    private static final int BODY_BYTES = 1024;

    private final ClientLoad load;
    private final String topic;
    private final ProcessCost server;
    private final byte[] body = new byte[BODY_BYTES];
    private final LongAdder stored = new LongAdder();
    private final LongAdder failed = new LongAdder();

    private ClientRun(ClientLoad load, String topic, long serverPid) {
        this.load = load;
        this.topic = topic;
        this.server = new ProcessCost(() -> List.of(serverPid));
    }

    /**
     * Runs one workload. The arguments are: client kind, name server, workload (a {@link
     * ClientComparison.Load} name), topic, group, warm-up seconds, measured seconds, number of
     * messages to consume, and the server's process id.
     */
    public static void main(String[] arguments) throws Exception {
        ClientComparison.Kind kind = ClientComparison.Kind.valueOf(arguments[0]);
        try (ClientLoad load = kind.load(arguments[1])) {
            ClientRun run = new ClientRun(load, arguments[3], Long.parseLong(arguments[8]));
            ClientComparison.Load mode = ClientComparison.Load.valueOf(arguments[2]);
            int count = Integer.parseInt(arguments[7]);
            switch (mode) {
                case CONSUME -> run.consume(load::consume, arguments[4], count);
                case POP -> run.consume(load::pop, arguments[4], count);
                default -> {
                    run.send(mode, Integer.parseInt(arguments[5]));
                    run.stored.reset();
                    run.failed.reset();
                    run.measure(() -> run.send(mode, Integer.parseInt(arguments[6])));
                }
            }
        }
        System.exit(0);
    }

    /**
     * Sends until at least {@code count} messages are stored, replacing failed sends with new ones.
     */
    static void fill(ClientLoad load, String topic, int count) throws Exception {
        ClientRun run = new ClientRun(load, topic, ProcessHandle.current().pid());
        run.pipeline(() -> run.stored.sum() < count && run.failed.sum() < count);
        if (run.stored.sum() < count) {
            throw new IllegalStateException(run.failed + " sends have failed");
        }
    }

    /** The operation to measure. */
    private interface Work {
        void run() throws Exception;
    }

    private void measure(Work work) throws Exception {
        OperatingSystemMXBean os =
                (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long cpuNs = os.getProcessCpuTime();
        double serverCpuSeconds = server.cpuSeconds();
        long startNs = System.nanoTime();
        work.run();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        double cpuSeconds = (os.getProcessCpuTime() - cpuNs) / 1e9;
        System.out.println(
                "RESULT "
                        + stored.sum()
                        + " "
                        + seconds
                        + " "
                        + cpuSeconds
                        + " "
                        + failed.sum()
                        + " "
                        + (server.cpuSeconds() - serverCpuSeconds));
    }

    /**
     * A way to consume a topic: with pull requests, or with POP (broker-managed delivery with
     * per-message acknowledgement).
     */
    private interface Consumption {
        void run(String topic, String group, CountDownLatch remaining) throws Exception;
    }

    private void consume(Consumption consumption, String group, int count) throws Exception {
        // Consume the topic twice. This first pass uses its own consumer group and only warms up
        // the client and the server; the second pass is measured.
        consumption.run(topic, group + ClientComparison.WARM_UP_SUFFIX, new CountDownLatch(count));
        stored.add(count);
        measure(() -> consumption.run(topic, group, new CountDownLatch(count)));
    }

    private void send(ClientComparison.Load mode, int seconds) throws Exception {
        long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        if (mode == ClientComparison.Load.PIPELINED) {
            pipeline(() -> System.nanoTime() < untilNs);
            return;
        }
        List<Future<?>> running = new ArrayList<>();
        try (var threads = Executors.newFixedThreadPool(mode.threads())) {
            for (int i = 0; i < mode.threads(); i++) {
                running.add(threads.submit(() -> sendOneByOne(untilNs)));
            }
            for (Future<?> thread : running) {
                thread.get();
            }
        }
    }

    private void sendOneByOne(long untilNs) {
        while (System.nanoTime() < untilNs) {
            try {
                load.send(topic, body);
                stored.increment();
            } catch (Exception notStored) {
                failed.increment();
            }
        }
    }

    private void pipeline(BooleanSupplier shouldContinue) throws Exception {
        Semaphore inFlight = new Semaphore(IN_FLIGHT);
        while (shouldContinue.getAsBoolean()) {
            inFlight.acquire();
            load.sendAsync(
                    topic,
                    body,
                    succeeded -> {
                        (succeeded ? stored : failed).increment();
                        inFlight.release();
                    });
        }
        inFlight.acquire(IN_FLIGHT);
    }
}
