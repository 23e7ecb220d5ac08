package io.waystation.launcher.osgi;

import io.waystation.launcher.home.Build;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.home.StopFiles;
import io.waystation.spi.settings.SettingText;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Manages a node's OSGi framework and its built-in bundles.
 *
 * <p>The startup methods are confined to the thread that starts the node. {@link #stop} and {@link
 * #awaitStop} may be called from any thread.
 */
public final class Container {

    /** The manifest header that declares the roles which a bundle provides. */
    static final String ROLE_HEADER = "Waystation-Role";

    private static final String PLUGIN_WATCHER = "org.apache.felix.fileinstall";

    private final Framework framework;
    private final StartErrors errors = new StartErrors();
    private final List<Bundle> installed = new ArrayList<>();
    private final Replacements replacements;
    private final ClientWait clientWait;
    private final Installation installation;

    private Container(Framework framework, Installation installation, Home home) {
        this.installation = installation;
        this.framework = framework;
        clientWait = new ClientWait(framework, new StopFiles(home));
        replacements = new Replacements(framework, clientWait);
    }

    /**
     * Creates the framework and installs all bundles. Starts only the bundles up to {@link
     * StartLevels#CONTAINER}.
     */
    public static Container boot(
            Installation installation, Home home, Build build, BundleSource source) {
        deleteTree(home.container());
        Framework framework =
                source.newFramework(
                        home.container(), FrameworkProperties.of(installation, home, build));
        Container container = new Container(framework, installation, home);
        try {
            container.framework.init(container.errors);
            BundleContext context = container.framework.getBundleContext();
            context.addFrameworkListener(container.errors);
            for (BundleFiles.BundleFile file : BundleFiles.find(installation.bundles())) {
                container.install(file, source);
            }
            container.replacements.initialize(
                    container.installed, List.of(installation.plugins(), home.plugins()));
            Preloader.start(container.framework, List.copyOf(container.installed));
            container.framework.start();
        } catch (BundleException e) {
            throw new StartException("The OSGi framework failed to start: " + e.getMessage(), e);
        }
        container.errors.throwIfAny();
        return container;
    }

    private void install(BundleFiles.BundleFile file, BundleSource source) {
        try {
            Bundle bundle =
                    framework.getBundleContext().installBundle(source.locationOf(file.jar()));
            if (bundle.getSymbolicName() == null) {
                throw new StartException(
                        file.jar()
                                + " is not an OSGi bundle: its manifest has no"
                                + " Bundle-SymbolicName");
            }
            bundle.adapt(BundleStartLevel.class).setStartLevel(file.level());
            if (bundle.getHeaders().get("Fragment-Host") == null) {
                bundle.start(Bundle.START_ACTIVATION_POLICY);
            }
            installed.add(bundle);
        } catch (BundleException e) {
            throw new StartException("Cannot install " + file.jar() + ": " + e.getMessage(), e);
        }
    }

    public BundleContext context() {
        return framework.getBundleContext();
    }

    /** Returns the step that precedes {@link #stop} in a planned stop. */
    public ClientWait clientWait() {
        return clientWait;
    }

    /** Returns the roles that the installed bundles provide. */
    public Set<Role> installedRoles() {
        Set<Role> roles = EnumSet.noneOf(Role.class);
        for (Bundle bundle : installed) {
            String header = bundle.getHeaders().get(ROLE_HEADER);
            if (header != null) {
                for (String name : SettingText.split(header)) {
                    roles.add(
                            Role.of(name)
                                    .orElseThrow(() ->
                                            new StartException(
                                                    bundle.getLocation()
                                                            + ": "
                                                            + ROLE_HEADER
                                                            + ": "
                                                            + name
                                                            + " is not one of "
                                                            + String.join(", ", Role.labels()))));
                }
            }
        }
        return roles;
    }

    /**
     * Returns whether a bundle belongs to the installation and is not a plugin. If such a bundle
     * fails to start, the node does not start.
     */
    public boolean isBuiltIn(long bundleId) {
        return installed.stream().anyMatch(bundle -> bundle.getBundleId() == bundleId);
    }

    /**
     * Raises the OSGi start level to {@link StartLevels#ROLES}, which starts the node's roles, and
     * waits until that level is reached.
     *
     * @throws StartException if a built-in bundle fails to start or does not start within {@code
     *     timeout}
     */
    public void startRoles(Duration timeout) throws InterruptedException {
        CountDownLatch reached = new CountDownLatch(1);
        framework
                .adapt(FrameworkStartLevel.class)
                .setStartLevel(
                        StartLevels.ROLES,
                        event -> {
                            if (event.getType() == FrameworkEvent.STARTLEVEL_CHANGED) {
                                reached.countDown();
                            }
                        });
        boolean inTime = reached.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        errors.throwIfAny();
        if (!inTime) {
            throw new StartException(
                    "Startup timed out after "
                            + timeout.toSeconds()
                            + " s: "
                            + BundleStates.describe(framework, Bundle.STARTING));
        }
        errors.close();
    }

    /**
     * Starts the plugins asynchronously, so that a plugin that hangs while starting blocks only
     * other plugins.
     */
    public void startPlugins() {
        installed.stream()
                .filter(bundle -> PLUGIN_WATCHER.equals(bundle.getSymbolicName()))
                .forEach(bundle ->
                        PluginDirectory.register(
                                framework.getBundleContext(), bundle, replacements, installation));
        framework.adapt(FrameworkStartLevel.class).setStartLevel(StartLevels.PLUGIN_WATCH);
    }

    /**
     * Stops all bundles in reverse order.
     *
     * @return false if the timeout elapsed first
     */
    public boolean stop(Duration timeout) throws InterruptedException {
        try {
            framework.stop();
            FrameworkEvent event = framework.waitForStop(timeout.toMillis());
            return event.getType() != FrameworkEvent.WAIT_TIMEDOUT;
        } catch (BundleException e) {
            throw new StartException("The OSGi framework failed to stop: " + e.getMessage(), e);
        }
    }

    /** Describes the bundles that are still stopping and the threads that are stopping them. */
    public String describeStoppingBundles() {
        return BundleStates.describe(framework, Bundle.STOPPING);
    }

    public void awaitStop() throws InterruptedException {
        framework.waitForStop(0);
    }

    private static void deleteTree(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new StartException("Cannot clear " + directory + ": " + e, e);
        }
    }
}
