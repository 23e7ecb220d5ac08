package io.waystation.benchmark.compare;

import io.waystation.benchmark.load.Bodies;
import io.waystation.benchmark.load.Driver;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.Target;
import io.waystation.benchmark.load.Workload;
import io.waystation.benchmark.servers.Layout;
import io.waystation.benchmark.servers.Servers;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The servers of one side, and the client that is connected to them. */
final class Side implements AutoCloseable {
    private final SideOptions options;
    private final Servers servers;
    private @Nullable Driver driver;

    Side(SideOptions options) {
        this.options = options;
        servers = options.layout.create(options.client.protocol());
    }

    void start() throws Exception {
        servers.start(List.of(Driver.SEND_TOPIC, Driver.BACKLOG_TOPIC, Driver.LATENCY_TOPIC));
    }

    /** Sets up a mode. The names of any profiles begin with the given path. */
    MeasuredLoad open(Mode mode, Side other, Path profiles) throws Exception {
        Workload workload = mode == Mode.IDLE ? Side::rest : driver().workload(mode);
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

    private Driver driver() throws Exception {
        if (driver == null) {
            var jms =
                    new Target.JmsOptions(
                            options.connections,
                            options.listeners,
                            options.depth,
                            options.urlOptions,
                            new Bodies(options.bodyBytes),
                            name -> options.client + "_" + options.bodyBytes + "_" + name);
            Layout layout = options.layout;
            driver =
                    options.client.connect(
                            layout,
                            new Target(
                                    servers.address(),
                                    servers.authority(),
                                    layout.hasAccessControl(),
                                    options.pullBatchSize,
                                    jms));
            // RocketMQ's master refuses sends until its slave has connected.
            Awaitility.await("the first send")
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(driver::probe);
        }
        return driver;
    }

    @Override
    public void close() {
        try (servers) {
            if (driver != null) {
                driver.close();
            }
        }
    }
}
