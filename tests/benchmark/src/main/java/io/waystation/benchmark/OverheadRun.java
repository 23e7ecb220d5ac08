package io.waystation.benchmark;

import io.waystation.benchmark.load.SendLoad;
import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ProcessCost;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Measures and prints the overhead of metrics scrapes and idle connections on one node. */
final class OverheadRun {
    private static final int THREADS = 16;
    private static final int SCRAPES = 100;
    private static final int IDLE_CONNECTIONS = 10_000;
    private static final int WARM_UP_PERIODS = 8;
    private static final byte[] BODY = new byte[SendLoad.BODY_BYTES];

    private final int consolePort = FreePorts.allocate(1);
    private final MessageServer server =
            ServerKind.WAYSTATION.create(
                    ServerSettings.defaults()
                            .asShipped()
                            .with(List.of("console.port=" + consolePort)));
    private final ProcessCost cost = new ProcessCost(server::pids);
    private final Duration duration;

    OverheadRun(Duration duration) {
        this.duration = duration;
    }

    void run() throws Exception {
        try (server) {
            server.start();
            measure();
        } finally {
            Directories.delete(server.directory());
        }
    }

    private void measure() throws Exception {
        try (Waystation client = Waystation.connect(ClientOptions.of(server.nameServer()))) {
            Producer producer = client.producer(ProducerOptions.group("P-plain"));
            sendRate(producer, THREADS, duration.multipliedBy(WARM_UP_PERIODS));
            measureScrapes();
            compareIdleConnections(producer);
        }
    }

    private void measureScrapes() throws IOException {
        scrape();
        double startSeconds = cost.cpuSeconds();
        for (int i = 0; i < SCRAPES; i++) {
            scrape();
        }
        System.out.printf(
                "Metrics: %.1f ms of node CPU per scrape%n",
                (cost.cpuSeconds() - startSeconds) * 1e3 / SCRAPES);
    }

    private void scrape() throws IOException {
        try (InputStream metrics =
                URI.create("http://127.0.0.1:" + consolePort + "/metrics").toURL().openStream()) {
            metrics.transferTo(OutputStream.nullOutputStream());
        }
    }

    private void compareIdleConnections(Producer producer) throws Exception {
        double without = sendRate(producer, 1, duration);
        URI broker = URI.create("tcp://" + server.brokerAddress());
        List<Socket> idle = new ArrayList<>();
        try {
            while (idle.size() < IDLE_CONNECTIONS) {
                idle.add(new Socket(broker.getHost(), broker.getPort()));
            }
            double with = sendRate(producer, 1, duration);
            print("Idle connections (" + cost.openFiles() + " open files)", without, with);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    private static double sendRate(Producer producer, int threads, Duration time) throws Exception {
        long startNs = System.nanoTime();
        Callable<Long> sender =
                () -> {
                    long sent = 0;
                    for (; System.nanoTime() - startNs < time.toNanos(); sent++) {
                        producer.send(Message.of("T-overhead", BODY));
                    }
                    return sent;
                };
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            long total = 0;
            for (Future<Long> sent : pool.invokeAll(Collections.nCopies(threads, sender))) {
                total += sent.get();
            }
            return total * 1e9 / (System.nanoTime() - startNs);
        }
    }

    private static void print(String subject, double without, double with) {
        System.out.printf(
                "%s: %,.0f msg/s without, %,.0f with, ratio %.2f%n",
                subject, without, with, with / without);
    }
}
