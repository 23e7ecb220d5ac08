package io.waystation.launcher.node;

import io.waystation.launcher.config.Settings;
import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.disk.EmergencyReserve;
import io.waystation.launcher.home.AlreadyRunningException;
import io.waystation.launcher.home.Build;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.ConsoleUrlFile;
import io.waystation.launcher.osgi.Components;
import io.waystation.launcher.osgi.Container;
import io.waystation.launcher.osgi.Readiness;
import io.waystation.launcher.osgi.SettingsPublisher;
import io.waystation.launcherapi.ComponentFailures;
import io.waystation.launcherapi.Machine;
import io.waystation.launcherapi.NodeControl;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The lifecycle of one node, from locking its data directory to process exit.
 *
 * <p>The main thread starts the node and waits. On a signal, its {@link NodeHost} stops it. The
 * first thread to call {@link #stop} performs the shutdown, and other callers block until it
 * completes.
 */
public final class Node {

    /**
     * The timeout for activating the OSGi components of all roles. Activation only opens ports and
     * does not include log recovery.
     */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final Installation installation;
    private final Home home;
    private final Settings settings;
    private final Build build = Build.read();
    private final PrintStream out;
    private final List<String> command;
    private final SettingsEditor editor;
    private final SettingsGuard guard;
    private final NodeHost host;
    private NodeState state;
    private volatile @Nullable Container container;
    private volatile boolean stopping;
    private volatile boolean isReady;
    private boolean stopped;
    private int exitCode = ExitCode.OK;

    private Node(Installation installation, SettingsGuard guard, NodeHost host, PrintStream out) {
        this.host = host;
        this.installation = installation;
        this.guard = guard;
        this.out = out;
        editor = guard.editor();
        home = editor.home();
        settings = guard.running();
        command = installation.runCommand(home, editor.overrides());
        this.state =
                new NodeState(
                        host.pid(),
                        NodeState.startOfThisProcess(),
                        build.version(),
                        settings.text("node.id"),
                        NodeState.Phase.STARTING,
                        Map.of());
    }

    /**
     * Runs a node until it is stopped.
     *
     * @param out the stream for the READY line
     * @return the exit code; after a signal, the JVM exits and this method does not return
     */
    public static int run(
            Installation installation,
            Home home,
            Map<String, String> overrides,
            NodeHost host,
            PrintStream out)
            throws IOException, InterruptedException {
        home.create(installation);
        Settings settings = Settings.load(home.settings(), overrides);
        try (NodeLock _ = NodeLock.tryAcquire(home).orElseThrow(() -> alreadyRunning(home))) {
            host.open(home);
            settings.warnings().forEach(warning -> LOG.warn("{}", warning));
            try (EmergencyReserve _ = EmergencyReserve.maintain(home.data())) {
                return new Node(installation, admit(new SettingsEditor(home, overrides)), host, out)
                        .run();
            }
        }
    }

    private static SettingsGuard admit(SettingsEditor editor) throws IOException {
        try {
            return SettingsGuard.admit(editor);
        } catch (ConfigurationException e) {
            // Log at INFO, because the terminal gets the message anyway.
            String.valueOf(e.getMessage()).lines().forEach(line -> LOG.info("{}", line));
            throw e;
        }
    }

    public static AlreadyRunningException alreadyRunning(Home home) {
        String pid;
        try {
            pid = NodeState.read(home).map(state -> " (pid " + state.pid() + ")").orElse("");
        } catch (IOException e) {
            pid = "";
        }
        return new AlreadyRunningException("A node is already running on " + home.root() + pid);
    }

    private int run() throws IOException, InterruptedException {
        host.onSignal(() -> host.exit(stopOnSignal()));
        try {
            writeState(state);
            LOG.info(
                    "Starting Waystation {}: node {}, home {}",
                    build.version(),
                    state.node(),
                    home.root());
            start();
            if (container != null) {
                container.awaitStop();
            }
        } catch (StartException e) {
            waitIfStopping();
            String.valueOf(e.getMessage()).lines().forEach(line -> LOG.error("{}", line));
            // Log at INFO, so that the stack trace goes to the log file but not to the terminal.
            LOG.info("Failed to start", e);
            exitCode = ExitCode.FAILED;
            if (SettingsEditor.rollBack(home, Text.of(e))) {
                LOG.warn("Restarting with the previous settings");
                restart();
                waitIfStopping();
            }
        } catch (IllegalStateException e) {
            // A concurrent shutdown can stop the framework while the start is still in progress.
            waitIfStopping();
            throw e;
        }
        waitIfStopping();
        return stop();
    }

    private void start() throws IOException, InterruptedException {
        Container current = Container.boot(installation, home, build, host.bundles());
        container = current;
        HealthFile.maintain(home, current.context());
        SettingsPublisher publisher =
                SettingsPublisher.publish(current.context(), settings, home, editor.overrides());
        current.context().registerService(Machine.class, host.machine(), null);
        current.context().registerService(NodeControl.class, new Control(current), null);
        new HomeServices(guard, publisher::pluginValues).register(current.context());
        Set<Role> roles = rolesToRun(current.installedRoles());
        HostNames.await(
                settings, SettingsEditor.canRollBack(home), new ProblemReport(current.context()));
        Ports.check(settings, roles);
        current.startRoles(PendingRestore.isReplayDue(home) ? Duration.ofDays(1) : START_TIMEOUT);
        Components components = new Components(current.context(), current::isBuiltIn);
        components.throwIfAnyFailed();
        current.context().registerService(ComponentFailures.class, components::failuresOf, null);
        current.startPlugins();
        Readiness readiness =
                new Readiness(
                        current.context(), components, roles, settings.text("broker.strategy"));
        Map<Role, String> endpoints = readiness.await();
        markReady(endpoints, readiness.notes());
        // Not on the reporting thread, which a stop may wait for while it holds this object's lock.
        readiness.onChange(() -> Thread.startVirtualThread(() -> updateEndpoints(readiness)));
        updateEndpoints(readiness);
    }

    /** What bundles may do with this node's process. */
    private final class Control implements NodeControl {
        private final byte[] startedSettings = editor.content();
        private final Container running;
        private final ProblemReport problems;

        Control(Container running) throws IOException {
            this.running = running;
            problems = new ProblemReport(running.context());
        }

        @Override
        public void restart() {
            restartWithFallback(startedSettings);
        }

        @Override
        public void skipClientWait() {
            running.clientWait().skip();
        }

        @Override
        public void reportProblem(String problem) {
            problems.accept(problem);
        }

        @Override
        public void stopAsDuplicate(String reason) {
            Node.this.stopAsDuplicate(reason);
        }
    }

    private synchronized void updateEndpoints(Readiness readiness) {
        if (stopping || stopped) {
            return;
        }
        Map<String, String> roles = new LinkedHashMap<>(state.roles());
        readiness.endpoints().forEach((role, endpoint) -> roles.put(role.label(), endpoint));
        if (!roles.equals(state.roles())) {
            state = state.with(state.phase(), roles);
            writeState(state);
        }
    }

    /**
     * Shuts the node down asynchronously, because another process is running under the same node
     * id. The exit code prevents systemd from restarting the node. A node that is joining a cluster
     * returns to its previous settings instead.
     */
    private void stopAsDuplicate(String reason) {
        if (!stopping) {
            stopping = true;
            LOG.error("{}", reason);
            Objects.requireNonNull(container).clientWait().skip();
            // A join token lists only the names that were in use when it was created, so a node
            // can join under the name of a newer member.
            Text cause =
                    Text.of(
                                    "NODE_NAME_RUNNING",
                                    "Another node is running with the name {0}: choose another"
                                            + " name",
                                    state.node())
                            .at("name");
            if (state.phase() == NodeState.Phase.STARTING
                    && editor.isJoining(settings)
                    && SettingsEditor.rollBack(home, cause)) {
                LOG.warn("Restarting with the previous settings");
                Thread.ofPlatform().name("restart").daemon(false).start(this::stopAndRestart);
                return;
            }
            Runnable exit =
                    () -> {
                        int _ = stop();
                        host.exit(ExitCode.ALREADY_RUNNING);
                    };
            Thread.ofPlatform().name("stop").daemon(false).start(exit);
        }
    }

    private Set<Role> rolesToRun(Set<Role> installed) {
        Set<Role> roles = EnumSet.noneOf(Role.class);
        for (Role role : settings.roles()) {
            if (installed.contains(role)) {
                roles.add(role);
            } else {
                LOG.info("Role {} is not part of this installation", role.label());
            }
        }
        if (roles.contains(Role.BROKER) && !settings.roles().contains(Role.NAMESERVER)) {
            throw new StartException(
                    settings.source("node.roles")
                            + ": the broker role requires the nameserver role");
        }
        return roles;
    }

    private synchronized void markReady(Map<Role, String> endpoints, List<String> notes)
            throws IOException {
        if (stopping) {
            return;
        }
        Map<String, String> roles = new LinkedHashMap<>();
        endpoints.forEach((role, endpoint) -> roles.put(role.label(), endpoint));
        guard.recordStart();
        state = state.with(NodeState.Phase.READY, roles);
        writeState(state);
        SettingsEditor.confirm(home);
        isReady = true;
        ConsoleUrlFile.publish(endpoints.getOrDefault(Role.CONSOLE, ""));
        notes.forEach(this::announce);
        announce(ReadyLine.of(state.node(), endpoints));
    }

    private void announce(String line) {
        LOG.info("{}", line);
        out.println(line);
        out.flush();
    }

    /** Restarts the node so that it returns to this run's settings if it cannot start. */
    private void restartWithFallback(byte[] started) {
        try {
            editor.keepFallback(started, isReady);
        } catch (IOException e) {
            LOG.warn("Failed to keep a copy of the previous settings: {}", e.toString());
        }
        restart();
    }

    /**
     * Restarts the node on a separate thread, because the restart also stops the calling bundle.
     */
    private void restart() {
        if (!stopping) {
            stopping = true;
            Thread.ofPlatform().name("restart").start(this::stopAndRestart);
        }
    }

    private void stopAndRestart() {
        int _ = stop();
        host.restart(
                home, command, () -> writeState(state.with(NodeState.Phase.STARTING, Map.of())));
    }

    /**
     * Blocks forever if a shutdown or restart is in progress, because another thread is about to
     * end the node. Any error that the calling thread has caught is then only a side effect of the
     * shutdown.
     */
    private void waitIfStopping() {
        if (stopping) {
            host.awaitEnd();
        }
    }

    private int stopOnSignal() {
        stopping = true;
        return stop();
    }

    /**
     * Writes the state file for {@code status} and {@code stop}. Errors are only logged, so that a
     * full disk does not stop the node.
     */
    private void writeState(NodeState newState) {
        try {
            newState.write(home);
        } catch (IOException e) {
            LOG.warn("{} cannot be written: {}", NodeState.file(home), e.toString());
        }
    }

    private synchronized int stop() {
        if (stopped) {
            return exitCode;
        }
        stopped = true;
        LOG.info("Stopping");
        writeState(state.with(NodeState.Phase.STOPPING, state.roles()));
        Container current = container;
        if (current != null) {
            current.clientWait().run();
        }
        host.shutDown(() -> stopBundles(current));
        return exitCode;
    }

    private void stopBundles(@Nullable Container current) {
        try {
            if (current != null && !current.stop(host.stopTimeout())) {
                LOG.error(
                        "Shutdown timed out after {} s, exiting: {}",
                        host.stopTimeout().toSeconds(),
                        current.describeStoppingBundles());
                exitCode = ExitCode.FAILED;
            }
            NodeState.delete(home);
            LOG.info("Stopped");
        } catch (IOException | StartException e) {
            LOG.error("Shutdown failed", e);
            exitCode = ExitCode.FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            exitCode = ExitCode.FAILED;
        }
    }
}
