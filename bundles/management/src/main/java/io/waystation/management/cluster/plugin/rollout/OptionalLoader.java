package io.waystation.management.cluster.plugin.rollout;

import io.waystation.controller.KeyValues;
import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.InstalledPlugins;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.text.Text;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Loads an optional plugin from this node's own release while the cluster has it installed.
 * Thread-safe.
 */
final class OptionalLoader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OptionalLoader.class);

    /** The launcher's level for plugins, which therefore stop before the node's roles. */
    private static final int START_LEVEL = 40;

    private static final Duration STARTUP_POLL = Duration.ofMillis(100);

    private final OptionalPlugin plugin;
    private final KeyValueCache store;
    private final BundleProbe probe;
    private final SharedJars jars;
    private final Path directory;
    private final BackgroundExecutor executor =
            new BackgroundExecutor(
                    "optional-plugin", 1, (name, e) -> LOG.error("Task {} failed", name, e));
    private final Runnable unfollow;
    private volatile Desired desired = Desired.ABSENT;
    private volatile Text failure = Text.EMPTY;
    private volatile boolean hasStarted;

    private enum Desired {
        ABSENT,
        INSTALLED,
        REMOVED
    }

    OptionalLoader(OptionalPlugin plugin, KeyValueCache store, BundleProbe probe, SharedJars jars) {
        this.plugin = plugin;
        this.store = store;
        this.probe = probe;
        this.jars = jars;
        String installation = probe.container().getProperty("waystation.install");
        directory =
                Path.of(Objects.requireNonNullElse(installation, ""), "optional-plugins")
                        .toAbsolutePath();
        unfollow = store.follow(this::follow);
    }

    SharedJars jars() {
        return jars;
    }

    private void follow() {
        KeyValues stored = store.view().stored();
        Desired before = desired;
        if (plugin.isInstalledIn(stored)) {
            desired = Desired.INSTALLED;
        } else {
            desired = plugin.isRemovedIn(stored) ? Desired.REMOVED : Desired.ABSENT;
        }
        if (desired != before) {
            executor.schedule(0, this::applyAfterStartup);
        }
    }

    private void applyAfterStartup() {
        if (probe.isWatching()) {
            apply();
        } else {
            executor.schedule(STARTUP_POLL.toNanos(), this::applyAfterStartup);
        }
    }

    /** Applies the controller's current state, and throws FAILED if this node cannot. Blocks. */
    void refresh() {
        store.refresh();
        probe.awaitWatching();
        apply();
        Text problem = failure;
        if (!problem.isEmpty()) {
            throw new ManagementException(Reason.FAILED, problem);
        }
    }

    private synchronized void apply() {
        Desired target = desired;
        try {
            // A component that has failed is activated again only in a fresh bundle.
            if (target != Desired.INSTALLED || !failure.isEmpty()) {
                unload();
            }
            if (target == Desired.INSTALLED) {
                load();
            } else if (target == Desired.REMOVED) {
                jars.deleteAll();
            }
            failure = Text.EMPTY;
        } catch (ManagementException e) {
            fail(e.text());
        } catch (BundleException | IOException e) {
            fail(BundleProbe.describe(e));
        }
    }

    private void fail(Text cause) {
        failure = cause;
        if (!executor.isClosed()) {
            LOG.error("Failed to load or unload the plugin {}: {}", plugin.symbolicName(), cause);
        }
    }

    private void load() throws BundleException, IOException {
        Bundle bundle = bundle().orElse(null);
        if (bundle == null) {
            LOG.info("Loading the plugin {}", plugin.symbolicName());
            bundle = probe.container().installBundle(jar().toUri().toString());
            bundle.adapt(BundleStartLevel.class).setStartLevel(START_LEVEL);
        }
        probe.start(bundle);
        String problem = probe.problem(bundle);
        if (!problem.isEmpty()) {
            throw new ManagementException(Reason.FAILED, Text.plain(problem));
        }
        hasStarted = true;
    }

    private void unload() throws BundleException {
        hasStarted = false;
        Bundle bundle = bundle().filter(this::isFromRelease).orElse(null);
        if (bundle != null) {
            LOG.info("Unloading the plugin {}", plugin.symbolicName());
            probe.stop(bundle);
            bundle.uninstall();
        }
    }

    /** A jar that an operator has copied to a plugin directory belongs to the directory watcher. */
    private boolean isFromRelease(Bundle bundle) {
        return InstalledPlugins.file(bundle).filter(jar -> jar.startsWith(directory)).isPresent();
    }

    private Optional<Bundle> bundle() {
        return Stream.of(probe.container().getBundles())
                .filter(each -> plugin.symbolicName().equals(each.getSymbolicName()))
                .findFirst();
    }

    private Path jar() throws IOException {
        String prefix = "waystation-" + plugin.symbolicName();
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(
                            file -> String.valueOf(file.getFileName()).matches(prefix + ".*\\.jar"))
                    .findFirst()
                    .orElseThrow(() ->
                            Reason.FAILED.because(
                                    "PLUGIN_JAR_MISSING",
                                    "{0} has no jar of {1}. Reinstall the package on this"
                                            + " node",
                                    directory,
                                    plugin.symbolicName()));
        }
    }

    /** Returns why the last attempt to load or unload the plugin has failed, or an empty text. */
    Text failure() {
        return failure;
    }

    /** Returns an alarm if the installed plugin has failed or was stopped. Does not block. */
    Optional<ReplicaAlarm> alarm() {
        Text cause = failure;
        boolean isStopped =
                hasStarted
                        && probe.isWatching()
                        && bundle().filter(each -> each.getState() == Bundle.ACTIVE).isEmpty();
        if (desired != Desired.INSTALLED || (cause.isEmpty() && !isStopped)) {
            return Optional.empty();
        }
        return Optional.of(
                new ReplicaAlarm(
                        "PLUGIN_NOT_INSTALLED",
                        plugin.symbolicName(),
                        0,
                        "The node does not run the cluster's plugin: "
                                + (cause.isEmpty() ? "it was stopped" : cause)));
    }

    @Override
    public void close() {
        unfollow.run();
        executor.shutdown();
    }
}
