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

/** Measures the round trip and the failover of a synchronous link, as rows of a Markdown table. */
record SyncLinkRun(Duration warmUp) {
    private static final Duration LATENCY = Duration.ofMillis(5);
    private static final int IN_FLIGHT = 4_096;

    /** The time from a request to its response. */
    private record Latency(double medianMs, double p99Ms) {
        @Override
        public String toString() {
            return "%.2f ms, %.2f ms".formatted(medianMs, p99Ms);
        }
    }

    void run() throws IOException, InterruptedException {
        row("Round trip through a relay, median and p99", roundTrip(), "");
        try (Deployment sites =
                new Deployment(SiteLayout.TWO_AND_WITNESS, Map.of("dr.mode", "sync"), LATENCY)) {
            sites.start();
            try (Senders _ =
                    new Senders(sites.cluster().nameServers(), Integer.MAX_VALUE, IN_FLIGHT)) {
                Thread.sleep(warmUp);
            }
            sites.awaitCaughtUp();
            sites.requireConfiguredMode();
            failover(sites);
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
                            int _ = near.getInputStream().read();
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
                            new OutageProbe(() ->
                                    producer.send(Message.of(Deployment.TOPIC, "probe")).offset()
                                            >= 0);
                    OutageProbe jmsProbe =
                            new OutageProbe(() -> {
                                jms.createProducer().send(jms.createQueue("probe"), "probe");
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

    private static void row(String measurement, Object result, String target) {
        System.out.printf("| %s | %s | %s |%n", measurement, result, target);
    }
}
