package io.waystation.management.cluster.plugin.rollout;

import io.waystation.internal.cluster.PluginCompatibility;
import io.waystation.launcherapi.ComponentFailures;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.cluster.Polling;
import io.waystation.management.cluster.plugin.InstalledPlugins;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.spi.text.Text;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Observes what the container does with a plugin's jar. Thread-safe. The methods that wait throw a
 * {@link ManagementException} (FAILED) with the reason for the operator.
 */
record BundleProbe(BundleContext container) {

    private static final String WATCHER = "org.apache.felix.fileinstall";

    private static final Text START_TIMED_OUT =
            Text.of("PLUGIN_START_TIMEOUT", "The plugin did not start within 30 s");

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The time for the watcher to start a bundle, and for its components to be activated. */
    private static final Duration SETTLING = Duration.ofSeconds(1);

    private static final Pattern MISSING_PACKAGE =
            Pattern.compile("\\(osgi\\.wiring\\.package=([^)]+)\\)");

    /** Returns false while the node starts or stops, when a changed jar would not be loaded. */
    boolean isWatching() {
        return Stream.of(container.getBundles())
                .filter(bundle -> WATCHER.equals(bundle.getSymbolicName()))
                .allMatch(bundle -> bundle.getState() == Bundle.ACTIVE);
    }

    void awaitWatching() {
        await(this::isWatching, Rejection.NODE_NOT_READY.text());
    }

    Optional<Bundle> bundle(Path jar) {
        return Stream.of(container.getBundles())
                .filter(bundle -> InstalledPlugins.file(bundle).equals(Optional.of(jar)))
                .findFirst();
    }

    /** Returns a value that changes whenever the jar is loaded, and is 0 while it is not loaded. */
    long revision(Path jar) {
        return bundle(jar).map(Bundle::getLastModified).orElse(0L);
    }

    /** Waits until a jar has been loaded after the given {@link #revision}, and its plugin runs. */
    void awaitRunning(Path jar, long outdated) {
        await(
                () -> revision(jar) != 0 && revision(jar) != outdated,
                Text.of(
                        "PLUGIN_LOAD_TIMEOUT",
                        "The jar was not loaded within 30 s. The node's log has the reason"));
        Bundle bundle =
                bundle(jar)
                        .orElseThrow(() ->
                                failure(
                                        Text.of(
                                                "PLUGIN_UNLOADED",
                                                "The plugin was unloaded again")));
        // The watcher only logs why a start failed, so repeat the start to learn the reason.
        if (!holds(() -> bundle.getState() == Bundle.ACTIVE, SETTLING)) {
            start(bundle);
        }
        run(
                () -> {
                    if (holds(() -> !activate(bundle).isEmpty(), SETTLING)) {
                        throw failure(Text.plain(activate(bundle)));
                    }
                },
                START_TIMED_OUT);
        await(
                () -> bundle.getState() == Bundle.ACTIVE,
                Text.of("PLUGIN_STOPPED", "The plugin has stopped again"));
    }

    void awaitUnloaded(Path jar) {
        await(
                () -> revision(jar) == 0,
                Text.of(
                        "PLUGIN_UNLOAD_TIMEOUT",
                        "The plugin was not unloaded within 30 s. Restart the node"));
    }

    void start(Bundle bundle) {
        run(bundle::start, START_TIMED_OUT);
    }

    void stop(Bundle bundle) {
        run(bundle::stop, Text.of("PLUGIN_STOP_TIMEOUT", "The plugin did not stop within 30 s"));
    }

    private interface Transition {
        void apply() throws BundleException;
    }

    /** Runs a plugin's code on another thread, because it may never return. */
    private static void run(Transition transition, Text timeoutMessage) {
        FutureTask<Boolean> task =
                new FutureTask<>(() -> {
                    transition.apply();
                    return true;
                });
        Thread.ofPlatform().daemon().name("plugin-start-stop").start(task);
        try {
            task.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ManagementException known ? known : failure(describe(e));
        } catch (TimeoutException e) {
            throw failure(timeoutMessage);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure(Text.plain("Interrupted"));
        }
    }

    static Text describe(Throwable error) {
        Throwable root = error;
        for (int depth = 0; depth < 10 && root.getCause() != null; depth++) {
            root = root.getCause();
        }
        Matcher missing = MISSING_PACKAGE.matcher(String.valueOf(root.getMessage()));
        return missing.find()
                ? PluginCompatibility.missingPackage(missing.group(1))
                : Text.of(
                        "PLUGIN_FAILED",
                        "The plugin failed: {0}",
                        root.toString().lines().findFirst().orElse(""));
    }

    /**
     * Requests each service of a bundle, because the component that provides one is activated only
     * on first use. Returns the {@link #problem} afterwards.
     */
    private String activate(Bundle bundle) {
        ServiceReference<?>[] services = bundle.getRegisteredServices();
        if (services != null) {
            for (ServiceReference<?> service : services) {
                if (container.getService(service) != null) {
                    container.ungetService(service);
                }
            }
        }
        return problem(bundle);
    }

    /** Returns why a component of a started bundle has failed, or an empty string. */
    String problem(Bundle bundle) {
        return Optional.ofNullable(container.getServiceReference(ComponentFailures.class))
                .map(container::getService)
                .flatMap(failures -> failures.of(bundle.getBundleId()).stream().findFirst())
                .orElse("");
    }

    /** Returns the names of the replication strategies that a bundle provides now. */
    List<String> strategies(Bundle bundle) {
        List<String> names = new ArrayList<>();
        try {
            for (ServiceReference<ReplicationStrategy> reference :
                    container.getServiceReferences(ReplicationStrategy.class, null)) {
                ReplicationStrategy strategy =
                        bundle.equals(reference.getBundle())
                                ? container.getService(reference)
                                : null;
                if (strategy != null) {
                    names.add(strategy.name());
                    container.ungetService(reference);
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
        return names.stream().sorted().toList();
    }

    private static void await(BooleanSupplier condition, Text timeoutMessage) {
        if (!holds(condition, TIMEOUT)) {
            throw failure(timeoutMessage);
        }
    }

    private static boolean holds(BooleanSupplier condition, Duration within) {
        return Polling.until(condition::getAsBoolean, isMet -> isMet, within.toNanos());
    }

    private static ManagementException failure(Text reason) {
        return new ManagementException(Reason.FAILED, reason);
    }
}
