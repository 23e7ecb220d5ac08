package io.waystation.simulation.embedded;

import io.waystation.broker.node.BrokerComponent;
import io.waystation.controller.node.ControllerComponent;
import io.waystation.drlink.DrLinkComponent;
import io.waystation.gateway.GatewayComponent;
import io.waystation.internal.mastership.MastershipProvider;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.store.BackupParts;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupRecords;
import io.waystation.internal.store.BackupRestores;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.node.HomeServices;
import io.waystation.launcher.node.SettingsGuard;
import io.waystation.launcherapi.Machine;
import io.waystation.launcherapi.NodeControl;
import io.waystation.management.api.HttpApi;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.raft.engine.SofaRaftGroups;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.replication.raft.RaftStrategy;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.mastership.Mastership;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.system.server.DiskImage;
import io.waystation.system.server.TestMachine;
import io.waystation.transport.TransportComponent;
import io.waystation.wire.net.IoThreads;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An in-process node with its own home directory. A single thread must start and stop it; any
 * thread may call its API.
 */
public final class EmbeddedNode {
    private static final List<ComponentType> COMPONENTS =
            Stream.of(
                            TransportComponent.class,
                            LmdbGroupStoreProvider.class,
                            SofaRaftGroups.class,
                            ControllerComponent.class,
                            SyncStrategy.class,
                            RaftStrategy.class,
                            BrokerComponent.class,
                            GatewayComponent.class,
                            HttpApi.class,
                            DrLinkComponent.class)
                    .flatMap(member -> ComponentType.inModuleOf(member).stream())
                    .toList();

    private final NodeId id;
    private final Home home;
    private final LocalNameServer nameServer;
    private final Partitions partitions;
    private final Consumer<String> log;
    private final StallingDisk disk = new StallingDisk();
    private Duration clockOffset = Duration.ZERO;
    private @Nullable ComponentRuntime runtime;
    private volatile @Nullable NodeApi api;
    private volatile boolean isRestartRequested;
    private boolean watchesPlugins;
    private int restoreHolds;
    private volatile CountDownLatch restoreHold = new CountDownLatch(0);

    /**
     * Creates the node's home directory and settings, without starting the node.
     *
     * @param nameServer the name server that all nodes of the cluster share
     */
    public EmbeddedNode(
            Path directory,
            Map<String, String> settings,
            LocalNameServer nameServer,
            Partitions partitions,
            Consumer<String> log)
            throws IOException {
        id = new NodeId(settings.get("node.id"));
        home = new Home(directory);
        this.nameServer = nameServer;
        this.partitions = partitions;
        this.log = log;
        home.createData();
        Files.createDirectories(home.etc());
        OptionalBundles.writeTo(directory);
        configure(settings);
    }

    /** Replaces the settings file. */
    public void configure(Map<String, String> settings) throws IOException {
        Files.write(
                home.settings(),
                new TreeMap<>(settings)
                        .entrySet().stream()
                                .map(each -> each.getKey() + "=" + each.getValue())
                                .toList());
    }

    public NodeId id() {
        return id;
    }

    public Path data() {
        return home.data();
    }

    /**
     * Returns whether the node has asked its launcher for a restart, which the test must perform.
     */
    public boolean isRestartRequested() {
        return isRestartRequested;
    }

    public boolean isRunning() {
        return api != null;
    }

    /**
     * Returns the client for the node's management API.
     *
     * @throws NodeApi.Refused if the node is not running
     */
    public NodeApi api() {
        NodeApi current = api;
        if (current == null) {
            throw new NodeApi.Refused(id + " is not running");
        }
        return current;
    }

    /** Returns the running node's access to its site's configuration. */
    public SiteConfigurations sites() {
        return service(SiteConfigurations.class).orElseThrow();
    }

    /**
     * Changes the site's configuration directly. The nodes of a paired site change it too, so the
     * function is applied again if one of them came first.
     */
    public SiteConfiguration changeSites(UnaryOperator<SiteConfiguration> change) {
        while (true) {
            SiteConfiguration seen = sites().refresh();
            try {
                return sites().replace(change.apply(seen));
            } catch (WaystationException e) {
                if (sites().refresh().revision() == seen.revision()) {
                    throw e;
                }
            }
        }
    }

    /** Returns a service of the running node, if it is registered. */
    public <T> Optional<T> service(Class<T> type) {
        return Objects.requireNonNull(runtime).service(type);
    }

    /**
     * Starts the node. Returns the error message if startup fails, and empty otherwise.
     *
     * @param brokerDelay the delay between starting the voter and the broker, which simulates
     *     opening large stores
     */
    public Optional<String> start(Duration brokerDelay) throws Exception {
        // Resume the disk first. Startup waits for disk writes, so a stalled disk would block the
        // caller.
        disk.resume();
        partitions.setIsolated(id, false);
        try {
            api = CapturedLogs.within(log, () -> activate(brokerDelay));
            return Optional.empty();
        } catch (InvocationTargetException | StartException | ConfigurationException e) {
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            if (cause instanceof Error error) {
                throw error;
            }
            stop();
            return Optional.of(cause.toString());
        }
    }

    /**
     * Stands in for the launcher: the test carries out a restart, and no stop waits for clients.
     */
    private final class RecordingProcess implements NodeControl {
        @Override
        public void restart() {
            isRestartRequested = true;
        }

        @Override
        public void skipClientWait() {}

        @Override
        public void reportProblem(String problem) {
            if (!problem.isEmpty()) {
                log.accept("Status (problem): " + problem);
            }
        }

        @Override
        public void stopAsDuplicate(String reason) {
            log.accept("Status (duplicate): " + reason);
        }
    }

    private NodeApi activate(Duration brokerDelay) throws Exception {
        home.createData();
        SettingsGuard guard = SettingsGuard.admit(new SettingsEditor(home, Map.of()));
        Settings settings = guard.running();
        Map<String, Object> properties = new HashMap<>(settings.values());
        properties.put("advertised.address", settings.advertisedAddress());
        properties.put("data.folder", home.data().toString());
        runtime = new ComponentRuntime(home.root().resolve("felix"), properties, this::decorate);
        registerService(
                RouteRegistry.class,
                nameServer.registry(),
                Map.of(
                        "waystation.role",
                        "nameserver",
                        "waystation.endpoint",
                        nameServer.endpoint()));
        registerService(IoThreads.class, nameServer.threads(), Map.of());
        new HomeServices(guard, settings::pluginValues).register(runtime.context());
        isRestartRequested = false;
        registerService(Machine.class, new TestMachine(clockOffset, Duration.ZERO), Map.of());
        registerService(NodeControl.class, new RecordingProcess(), Map.of());
        List<String> configured =
                Stream.concat(
                                Stream.of("node", "controller", "store", "transport"),
                                settings.roles().stream().map(role -> role.label()))
                        .map(name -> "io.waystation." + name)
                        .toList();
        runtime.activate(
                COMPONENTS.stream()
                        .filter(type -> configured.containsAll(type.configurations()))
                        .toList(),
                type -> {
                    if (type == BrokerComponent.class) {
                        LockSupport.parkNanos(brokerDelay.toNanos());
                    }
                });
        if (watchesPlugins) {
            runtime.watchPlugins();
        }
        guard.recordStart();
        return new NodeApi(
                runtime.service(HttpApi.class).orElseThrow(),
                Files.readString(data().resolve("local-key")).strip());
    }

    /** Makes the running node load the jars in its plugin directory, also after a restart. */
    public void watchPlugins() throws Exception {
        watchesPlugins = true;
        Files.createDirectories(home.plugins());
        Objects.requireNonNull(runtime).watchPlugins();
    }

    /** Registers a service as a plugin does, and returns the action that unregisters it. */
    public <T> Runnable install(Class<T> type, T service) {
        return Objects.requireNonNull(runtime).context().registerService(type, service, null)
                ::unregister;
    }

    /** Announces a console, as the web application does on a real node. */
    public void announceConsole(String url) {
        registerService(
                String.class,
                url,
                Map.of("waystation.role", "console", "waystation.endpoint", url));
    }

    /** Returns all services of a type that the running node has. */
    public <T> List<T> services(Class<T> type) throws InvalidSyntaxException {
        BundleContext context = Objects.requireNonNull(runtime).context();
        return context.getServiceReferences(type, null).stream().map(context::getService).toList();
    }

    private <T> void registerService(Class<T> type, T service, Map<String, Object> properties) {
        runtime.context().registerService(type, service, FrameworkUtil.asDictionary(properties));
    }

    private Object decorate(Class<?> type, Object service) {
        if (type == NodeTransport.class) {
            return partitions.decorate((NodeTransport) service);
        }
        if (type == MastershipProvider.class) {
            return skipHandOverOnCrash(MastershipProvider.class, service);
        }
        return type == GroupStoreProvider.class
                ? disk.decorate((GroupStoreProvider) service)
                : service;
    }

    /**
     * Makes a hand-over fail immediately on an isolated node. Otherwise a killed master would wait
     * seconds for a hand-over that cannot reach any peer.
     */
    private Object skipHandOverOnCrash(Class<?> type, Object real) {
        return ComponentRuntime.proxy(
                type,
                (_, method, arguments) -> {
                    if (method.getName().equals("handOver") && partitions.isIsolated(id)) {
                        return false;
                    }
                    Object result = ComponentRuntime.forward(method, real, arguments);
                    return result instanceof Mastership
                            ? skipHandOverOnCrash(Mastership.class, result)
                            : result;
                });
    }

    /** Disconnects the node from all other nodes, as the first step of a simulated crash. */
    public void isolate() {
        api = null;
        partitions.setIsolated(id, true);
    }

    /**
     * Simulates a process kill: stops the node and restores the data directory to its state before
     * the shutdown.
     */
    public void kill() throws Exception {
        isolate();
        if (runtime != null) {
            DiskImage image = DiskImage.of(data());
            stop();
            image.writeTo(data());
        }
    }

    /** Shuts the node down gracefully. */
    public void stop() throws Exception {
        api = null;
        disk.resume();
        resumeRestores();
        ComponentRuntime stopping = runtime;
        runtime = null;
        if (stopping != null) {
            stopping.close();
        }
    }

    /**
     * Returns the problem descriptions that the running node's components have registered for
     * display in the node's status.
     */
    public String problems() throws InvalidSyntaxException {
        ServiceReference<?>[] found =
                Objects.requireNonNull(runtime)
                        .context()
                        .getAllServiceReferences(null, "(waystation.problem=*)");
        return Stream.ofNullable(found)
                .flatMap(Stream::of)
                .map(service -> String.valueOf(service.getProperty("waystation.problem")))
                .collect(Collectors.joining("; "));
    }

    /** Sets the offset of the node's clock, which takes effect at the next start. */
    public void setClockOffset(Duration offset) {
        clockOffset = offset;
    }

    /**
     * Advances the monotonic clock of the running node's backups, once for each start. The
     * components keep the machine with which they have started, so no election follows.
     */
    public void advanceBackupClock(Duration time) {
        registerService(
                Machine.class, new TestMachine(clockOffset, time), Map.of("service.ranking", 1));
    }

    /** Blocks the staging of restored stores until {@link #resumeRestores} or the next stop. */
    public void holdRestores() {
        CountDownLatch hold = new CountDownLatch(1);
        restoreHold = hold;
        BackupRestores real = service(BackupRestores.class).orElseThrow();
        registerService(
                BackupRestores.class,
                new BackupRestores() {
                    @Override
                    public long restore(Request request, Path store, BackupProgress progress) {
                        try {
                            hold.await();
                        } catch (InterruptedException e) {
                            throw new AssertionError(e);
                        }
                        return real.restore(request, store, progress);
                    }

                    @Override
                    public BackupRecords open(
                            BackupParts backup, @Nullable BackupParts base, long untilMs) {
                        return real.open(backup, base, untilMs);
                    }
                },
                Map.of("service.ranking", ++restoreHolds));
    }

    public void resumeRestores() {
        restoreHold.countDown();
    }

    public void stallDisk() {
        disk.stall();
    }

    /** Delays each fsync of the node's logs until {@link #resumeDisk}. */
    public void slowDisk(Duration perFsync) {
        disk.slowDown(perFsync);
    }

    public void resumeDisk() {
        disk.resume();
    }

    /**
     * Runs a command on the node's home directory and returns its output. A command that calls the
     * running node needs an {@link ApiPort}.
     *
     * @throws NodeApi.Refused if the command fails
     */
    public String execute(String... command) throws IOException {
        return OfflineCommands.run(home.root(), List.of(command));
    }
}
