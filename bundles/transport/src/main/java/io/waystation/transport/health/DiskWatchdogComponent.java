package io.waystation.transport.health;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.health.ClientPortHealth;
import io.waystation.internal.health.DiskHealth;
import io.waystation.internal.health.DiskUser;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs the {@link DiskWatchdog} on every node. Thread-safe. */
@Component(
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class DiskWatchdogComponent implements NodeAlarmSource, DiskHealth {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatchdogComponent.class);

    /**
     * The node's settings. Declarative Services maps {@code _} in a method name to {@code .} in the
     * key.
     */
    public @interface Settings {
        String data_folder();

        long disk_stallTimeoutMs();
    }

    private final List<DiskUser> users = new CopyOnWriteArrayList<>();
    private final Executor logThread = threadPerTask("disk-watchdog-log");
    private final ScheduledExecutorService ticker =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("disk-watchdog").factory());
    private final DiskWatchdog watchdog;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable ClientPortHealth ports;

    @Activate
    public DiskWatchdogComponent(
            Settings settings,
            @Reference NodeTransport transport,
            @Reference ChannelSuspension suspension) {
        watchdog =
                new DiskWatchdog(
                        settings.disk_stallTimeoutMs(),
                        transport,
                        suspension,
                        () -> users,
                        () -> Optional.ofNullable(ports),
                        new DiskWatchdog.Io(
                                DiskProbe.of(Path.of(settings.data_folder())),
                                threadPerTask("disk-probe"),
                                logThread));
        Future<?> _ =
                ticker.scheduleWithFixedDelay(
                        this::tick,
                        DiskWatchdog.TICK_MS,
                        DiskWatchdog.TICK_MS,
                        TimeUnit.MILLISECONDS);
    }

    /**
     * Returns an executor that starts a platform thread per task. A virtual thread that blocks on
     * the disk would occupy one of the few carrier threads.
     */
    private static Executor threadPerTask(String name) {
        return task -> Thread.ofPlatform().daemon().name(name).start(task);
    }

    private void tick() {
        try {
            watchdog.tick();
        } catch (RuntimeException e) {
            logThread.execute(() -> LOG.error("Failed to check the disk's progress", e));
        }
    }

    /** Registers a component whose disk operations the watchdog monitors for stalls. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addUser(DiskUser user) {
        users.add(user);
    }

    /** Unregisters a component, so that its disk operations are no longer monitored. */
    public void removeUser(DiskUser user) {
        users.remove(user);
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        return watchdog.alarms();
    }

    @Override
    public boolean isStalled() {
        return watchdog.isStalled();
    }

    @Override
    public boolean isSlow(NodeId node) {
        return watchdog.isSlow(node);
    }

    @Deactivate
    public void close() {
        ticker.close();
        watchdog.close();
    }
}
