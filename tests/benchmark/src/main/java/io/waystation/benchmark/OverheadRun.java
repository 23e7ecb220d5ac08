package io.waystation.benchmark;

import io.waystation.benchmark.driver.WaystationDriver;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.SendLoad;
import io.waystation.benchmark.load.Target;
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
import java.util.List;

/** Measures and prints the overhead of metrics scrapes and idle connections on one node. */
final class OverheadRun {
    private static final int SCRAPES = 100;
    private static final int IDLE_CONNECTIONS = 10_000;
    private static final int WARM_UP_PERIODS = 8;

    private final int consolePort = FreePorts.allocate(1);
    private final MessageServer server =
            ServerKind.WAYSTATION.create(
                    ServerSettings.defaults()
                            .asShipped()
                            .with(
                                    List.of(
                                            "console.port=" + consolePort,
                                            "metrics.openToLoopback=true")));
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
        Target target = new Target(server.nameServer(), null, false, 32, Target.JmsOptions.NONE);
        try (WaystationDriver client = new WaystationDriver(target)) {
            SendLoad load = new SendLoad(() -> client.sender("T-overhead"));
            load.run(Mode.SYNC_16, duration.multipliedBy(WARM_UP_PERIODS));
            measureScrapes();
            compareIdleConnections(load);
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

    private void compareIdleConnections(SendLoad load) throws Exception {
        double without = load.run(Mode.SYNC_1, duration).perSecond();
        URI broker = URI.create("tcp://" + server.brokerAddress());
        List<Socket> idle = new ArrayList<>();
        try {
            while (idle.size() < IDLE_CONNECTIONS) {
                idle.add(new Socket(broker.getHost(), broker.getPort()));
            }
            double with = load.run(Mode.SYNC_1, duration).perSecond();
            print("Idle connections (" + cost.openFiles() + " open files)", without, with);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    private static void print(String subject, double without, double with) {
        System.out.printf(
                "%s: %,.0f msg/s without, %,.0f with, ratio %.2f%n",
                subject, without, with, with / without);
    }
}
