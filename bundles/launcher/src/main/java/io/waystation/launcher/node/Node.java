package io.waystation.launcher.node;

import io.waystation.launcher.config.Settings;
import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.disk.EmergencyReserve;
import io.waystation.launcher.home.AlreadyRunningException;
import io.waystation.launcher.home.Build;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.home.Logging;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.ConsoleUrlFile;
import io.waystation.launcher.host.NativeLibraries;
import io.waystation.launcher.osgi.Components;
import io.waystation.launcher.osgi.Container;
import io.waystation.launcher.osgi.Readiness;
import io.waystation.launcher.osgi.SettingsPublisher;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * One run of a node, from the lock on its data to the end of the process.
 *
 * <p>The main thread starts it and waits; on a signal the JVM's shutdown thread stops it. Whoever
 * comes first to {@link #stop} does it, the other waits.
 */
public final class Node {

    /**
     * How long a stop may take (a system property for etc/jvm.options); {@code waystation stop}
     * waits longer.
     */
    static final Duration STOP_LIMIT =
            Duration.ofSeconds(Integer.getInteger("waystation.stop.limit", 20));

    /**
     * How long the components' constructors may take in sum: they open ports, they do not recover.
     */
    private static final Duration START_LIMIT = Duration.ofMinutes(2);

    /** Property of the services that bundles are offered. */
    private static final String SERVICE = "waystation.node";

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final Installation installation;
    private final Home home;
    private final Settings settings;
    private final Build build = Build.read();
    private final PrintStream out;
    private final List<String> command;
    private final SettingsEditor editor;
    private final Thread hook = new Thread(this::stopOnSignal, "stop");
    private NodeState state;
    private volatile @Nullable Container container;
    private volatile boolean stopping;
    private boolean stopped;
    private int exitCode = ExitCode.OK;

    private Node(
            Installation installation,
            Home home,
            Settings settings,
            PrintStream out,
            Map<String, String> overrides) {
        this.installation = installation;
        this.home = home;
        this.settings = settings;
        this.out = out;
        command = installation.runCommand(home, overrides);
        editor = new SettingsEditor(home, overrides);
        this.state =
                new NodeState(
                        ProcessHandle.current().pid(),
                        NodeState.startOfThisProcess(),
                        build.version(),
                        settings.text("node.id"),
                        NodeState.Phase.STARTING,
                        Map.of());
    }

    /**
     * Runs a node until it is stopped.
     *
     * @param out where the READY line goes
     * @return the exit code when the node ended by itself; a signal ends the JVM instead
     */
    public static int run(
            Installation installation, Home home, Map<String, String> overrides, PrintStream out)
            throws IOException, InterruptedException {
        home.create(installation);
        Settings settings = Settings.load(home.settings(), overrides);
        try (NodeLock _ = NodeLock.take(home).orElseThrow(() -> alreadyRunning(home))) {
            Logging.configure(home);
            EmergencyReserve.maintain(home.data());
            Thread unused =
                    Thread.ofPlatform()
                            .daemon()
                            .name("compiler-threads")
                            .start(CompilerThreads::yieldToOthers);
            PendingRestore.carryOut(home, settings);
            return new Node(installation, home, settings, out, overrides).run();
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
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            tell(state);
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
            // At this level the stack trace goes to the log file but not to the terminal.
            LOG.info("Failed to start", e);
            exitCode = ExitCode.FAILED;
            if (SettingsEditor.takeBack(home, String.valueOf(e.getMessage()))) {
                LOG.warn("Restarting with the previous settings");
                restart();
                waitIfStopping();
            }
        } catch (IllegalStateException e) {
            // The framework is taken away under a start that is still going on.
            waitIfStopping();
            throw e;
        }
        waitIfStopping();
        return stop();
    }

    private void start() throws IOException, InterruptedException {
        Container made = Container.boot(installation, home, build);
        container = made;
        HealthFile.maintain(home, made.context());
        offer(made.context(), Consumer.class, new ProblemReport(made.context()), "problem");
        offer(
                made.context(),
                Consumer.class,
                (Consumer<String>) this::stopAsDuplicate,
                "duplicate");
        SettingsPublisher.publish(made.context(), settings, home, editor.overrides());
        offer(made.context(), Runnable.class, this::restart, "restart");
        offer(made.context(), UnaryOperator.class, editor, "settings");
        Set<Role> roles = rolesToRun(made.installedRoles());
        Ports.check(settings, roles);
        made.startRoles(PendingRestore.isReplayDue(home) ? Duration.ofDays(1) : START_LIMIT);
        Components components = new Components(made.context(), made::isOurs);
        components.throwIfAnyFailed();
        made.startPlugins();
        Readiness readiness =
                new Readiness(made.context(), components, roles, settings.text("broker.strategy"));
        Map<Role, String> endpoints = readiness.await();
        ready(endpoints, readiness.notes());
    }

    private static <T> void offer(BundleContext context, Class<T> type, T service, String word) {
        context.registerService(type, service, FrameworkUtil.asDictionary(Map.of(SERVICE, word)));
    }

    /** For the transport. Returns at once; with this exit code, systemd does not restart a node. */
    private void stopAsDuplicate(String reason) {
        if (!stopping) {
            stopping = true;
            LOG.error("{}", reason);
            Runnable exit =
                    () -> {
                        int unused = stop();
                        Runtime.getRuntime().halt(ExitCode.ALREADY_RUNNING);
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
                LOG.info("Role {} is not part of this installation", role.word());
            }
        }
        return roles;
    }

    private synchronized void ready(Map<Role, String> endpoints, List<String> notes)
            throws IOException {
        if (stopping) {
            return;
        }
        Map<String, String> roles = new LinkedHashMap<>();
        endpoints.forEach((role, endpoint) -> roles.put(role.word(), endpoint));
        state = state.with(NodeState.Phase.READY, roles);
        tell(state);
        SettingsEditor.confirm(home);
        ConsoleUrlFile.publish(endpoints.getOrDefault(Role.CONSOLE, ""));
        notes.forEach(this::say);
        say(ReadyLine.of(state.node(), endpoints));
    }

    private void say(String line) {
        LOG.info("{}", line);
        out.println(line);
        out.flush();
    }

    /**
     * For bundles. Returns at once, since whoever asks for it is stopped, too; what hangs is left
     * behind with this program.
     */
    private void restart() {
        if (!stopping) {
            stopping = true;
            Thread.ofPlatform().name("restart").start(this::beginAnew);
        }
    }

    private void beginAnew() {
        int unused = stop();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException signalHasCome) {
            return;
        }
        // The lock stays as the process does, so that nobody takes the node for stopped.
        tell(state.with(NodeState.Phase.STARTING, Map.of()));
        IOException failure = ProcessImage.replaceBy(command, NodeLock.file(home));
        System.err.println("waystation: failed to restart: " + failure.getMessage());
        Runtime.getRuntime().halt(ExitCode.FAILED);
    }

    /**
     * A signal has come, or the node is to begin anew: another thread ends this program, and what
     * this one found on the way means nothing.
     */
    private void waitIfStopping() {
        while (stopping) {
            LockSupport.park(this);
        }
    }

    private void stopOnSignal() {
        stopping = true;
        int code = stop();
        // Otherwise the JVM's own exit code would be 143, which scripts would take for a failure.
        Runtime.getRuntime().halt(code);
    }

    /** For {@code status} and {@code stop}. A disk without room keeps no node from its work. */
    private void tell(NodeState now) {
        try {
            now.write(home);
        } catch (IOException e) {
            LOG.warn("{} cannot be written: {}", NodeState.file(home), e.toString());
        }
    }

    private synchronized int stop() {
        if (stopped) {
            return exitCode;
        }
        stopped = true;
        try {
            Logging.beginShutdown();
            LOG.info("Stopping");
            tell(state.with(NodeState.Phase.STOPPING, state.roles()));
            Container made = container;
            if (made != null && !made.stop(STOP_LIMIT)) {
                LOG.error(
                        "Shutdown timed out after {} s, exiting: {}",
                        STOP_LIMIT.toSeconds(),
                        made.hanging());
                exitCode = ExitCode.FAILED;
            }
            NodeState.delete(home);
            NativeLibraries.cleanUp();
            LOG.info("Stopped");
        } catch (IOException | StartException e) {
            LOG.error("Shutdown failed", e);
            exitCode = ExitCode.FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            exitCode = ExitCode.FAILED;
        }
        Logging.close();
        return exitCode;
    }
}
