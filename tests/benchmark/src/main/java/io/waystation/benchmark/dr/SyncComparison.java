package io.waystation.benchmark.dr;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.SiteLayout;
import io.waystation.drill.cluster.TcpRelay;
import io.waystation.jms.WaystationConnectionFactory;

import org.HdrHistogram.Histogram;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import javax.jms.JMSContext;

/**
 * Compares a standalone node, an asynchronous link and a synchronous link with 10 ms of round trip
 * between the sites, and prints the rows of a Markdown table.
 *
 * @param warmUp the load before a deployment is measured
 * @param period the length of each measurement
 */
record SyncComparison(Duration warmUp, Duration period) {
    private static final Duration LATENCY = Duration.ofMillis(5);
    private static final int IN_FLIGHT = 4_096;

    /** The time from one send to its acknowledgement, or from a request to its response. */
    private record Latency(double medianMs, double p99Ms) {
        @Override
        public String toString() {
            return "%.2f ms, %.2f ms".formatted(medianMs, p99Ms);
        }
    }

    private record Result(Latency latency, double perSecond) {}

    void run() throws IOException, InterruptedException {
        Latency roundTrip = roundTrip();
        row("Round trip through a relay, median and p99", roundTrip, "");
        Result unlinked;
        try (Deployment node = new Deployment(SiteLayout.ONE)) {
            unlinked = measure(node);
        }
        print("without a link", unlinked);
        Result async;
        try (Deployment sites = linked("async")) {
            async = measure(sites);
        }
        print("with an async link", async);
        try (Deployment sites = linked("sync")) {
            Result sync = measure(sites);
            print("with a sync link", sync);
            row(
                    "Median sync send, less a send without a link and one round trip",
                    "%.2f ms"
                            .formatted(
                                    sync.latency.medianMs
                                            - unlinked.latency.medianMs
                                            - roundTrip.medianMs),
                    "at most 3 ms");
            row(
                    "Throughput of sync against async",
                    "%.0f %%".formatted(100 * sync.perSecond / async.perSecond),
                    "at least 70 %");
            failover(sites);
        }
    }

    private static Deployment linked(String mode) {
        return new Deployment(SiteLayout.TWO_AND_WITNESS, Map.of("dr.mode", mode), LATENCY);
    }

    private Result measure(Deployment target) throws IOException, InterruptedException {
        target.start();
        String nameServers = target.cluster().nameServers();
        double perSecond;
        try (Senders load = new Senders(nameServers, Integer.MAX_VALUE, IN_FLIGHT)) {
            Thread.sleep(warmUp);
            long before = load.acknowledged();
            long startNs = System.nanoTime();
            Thread.sleep(period);
            perSecond = (load.acknowledged() - before) * 1e9 / (System.nanoTime() - startNs);
            // A sync group that has lost its mirror continues asynchronously, and looks fast.
            target.requireConfiguredMode();
        }
        target.awaitCaughtUp();
        try (Waystation client = Waystation.connect(ClientOptions.of(nameServers))) {
            Producer producer = client.producer(ProducerOptions.group("one-at-a-time"));
            byte[] body = new byte[Senders.BODY_BYTES];
            Runnable send = () -> producer.send(Message.of(Deployment.TOPIC, body));
            time(send, warmUp.dividedBy(4));
            Latency latency = time(send, period);
            target.requireConfiguredMode();
            return new Result(latency, perSecond);
        }
    }

    /** Measures a relay, because its timers and threads add to the nominal delay. */
    private static Latency roundTrip() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket listener = new ServerSocket(0, 1, loopback);
                TcpRelay relay = new TcpRelay(listener.getLocalPort(), LATENCY);
                Socket near = new Socket(loopback, relay.port());
                Socket far = listener.accept()) {
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            return time(
                    () -> {
                        try {
                            near.getOutputStream().write(1);
                            far.getOutputStream().write(far.getInputStream().read());
                            int unused = near.getInputStream().read();
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    },
                    Duration.ofSeconds(2));
        }
    }

    private static Latency time(Runnable operation, Duration duration) {
        Histogram times = new Histogram(3);
        long endNs = System.nanoTime() + duration.toNanos();
        for (long startNs = System.nanoTime(); startNs - endNs < 0; startNs = System.nanoTime()) {
            operation.run();
            times.recordValue(System.nanoTime() - startNs);
        }
        return new Latency(
                times.getValueAtPercentile(50) / 1e6, times.getValueAtPercentile(99) / 1e6);
    }

    private static void failover(Deployment sites) {
        String nameServers = sites.cluster().nameServers();
        String url = "waystation://" + nameServers.replace(';', ',');
        try (Waystation client = Waystation.connect(ClientOptions.of(nameServers));
                JMSContext jms = new WaystationConnectionFactory(url).createContext()) {
            Producer producer = client.producer(ProducerOptions.group("probe"));
            try (OutageProbe clientProbe =
                            new OutageProbe(
                                    () ->
                                            producer.send(Message.of(Deployment.TOPIC, "probe"))
                                                            .offset()
                                                    >= 0);
                    OutageProbe jmsProbe =
                            new OutageProbe(
                                    () -> {
                                        jms.createProducer()
                                                .send(jms.createQueue("probe"), "probe");
                                        return true;
                                    })) {
                List.of(clientProbe, jmsProbe).forEach(OutageProbe::awaitRecovery);
                sites.cluster().kill("a1");
                row(
                        "Automatic failover of a sync link: send outage of Waystation's client and"
                                + " JMS",
                        "%.1f s, %.1f s"
                                .formatted(clientProbe.awaitRecovery(), jmsProbe.awaitRecovery()),
                        "at most 6 s");
            }
        }
    }

    private static void print(String deployment, Result result) {
        row("One send at a time " + deployment + ", median and p99", result.latency, "");
        row(
                "%d sends in flight %s".formatted(IN_FLIGHT, deployment),
                "%.0f messages/s".formatted(result.perSecond),
                "");
    }

    private static void row(String measurement, Object result, String target) {
        System.out.printf("| %s | %s | %s |%n", measurement, result, target);
    }
}
