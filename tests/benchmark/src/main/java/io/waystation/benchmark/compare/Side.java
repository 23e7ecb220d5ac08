package io.waystation.benchmark.compare;

import io.waystation.benchmark.load.Bodies;
import io.waystation.benchmark.load.Driver;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.Target;
import io.waystation.benchmark.load.Workload;
import io.waystation.benchmark.servers.Layout;
import io.waystation.benchmark.servers.Servers;
import io.waystation.system.server.Locations;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The servers of one side, and the client that is connected to them. */
final class Side implements AutoCloseable {
    private final Servers servers;
    private @Nullable SideOptions driverOptions;
    private @Nullable Driver driver;

    /** Creates servers that all the given clients can use, one after another. */
    Side(Layout layout, List<Client> clients) {
        servers =
                layout.create(
                        clients.stream()
                                .map(Client::protocol)
                                .filter(name -> !name.isEmpty())
                                .distinct()
                                .toList());
    }

    void start() throws Exception {
        servers.start(List.of(Driver.SEND_TOPIC, Driver.BACKLOG_TOPIC, Driver.LATENCY_TOPIC));
    }

    /** Sets up a mode. It replaces the client if the options are not those of the previous mode. */
    MeasuredLoad open(SideOptions options, Mode mode, Side other) throws Exception {
        Workload workload = mode == Mode.IDLE ? Side::rest : driver(options).workload(mode);
        Path profiles = Locations.root().resolve("tests/benchmark/target/profiles/" + mode);
        Profiler profiler =
                options.profile == null
                        ? null
                        : new Profiler(options.profile, servers.pids(), profiles);
        return new MeasuredLoad(workload, servers, other.servers, profiler);
    }

    private static Outcome rest(Duration length) throws InterruptedException {
        long startNs = System.nanoTime();
        Thread.sleep(length);
        return Outcome.since(startNs, 0);
    }

    private Target target(SideOptions options) {
        String prefix = options.client + "_" + options.bodyBytes + "_";
        return new Target(
                servers.address(options.client.protocol()),
                servers.authority(),
                options.layout.hasAccessControl(),
                options.pullBatchSize,
                new Target.JmsOptions(
                        options.connections,
                        options.listeners,
                        options.depth,
                        options.urlOptions,
                        new Bodies(options.bodyBytes),
                        name -> servers.queue(prefix + name),
                        options.layout.product() != Layout.Product.RABBITMQ));
    }

    private Driver driver(SideOptions options) throws Exception {
        if (driver == null || !options.equals(driverOptions)) {
            closeDriver();
            driverOptions = options;
            driver = options.client.connect(options.layout, target(options));
            // RocketMQ's master refuses sends until its slave has connected.
            Awaitility.await("the first send")
                    .atMost(Duration.ofMinutes(1))
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptions()
                    .untilAsserted(driver::probe);
        }
        return driver;
    }

    @Override
    public void close() {
        try (servers) {
            closeDriver();
        }
    }

    private void closeDriver() {
        try (Driver _ = driver) {
            driver = null;
        }
    }
}
