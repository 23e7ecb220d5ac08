package io.waystation.launcher.osgi;

import io.waystation.launcher.home.Build;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.FileErrors;
import io.waystation.launcher.host.NativeLibraries;
import io.waystation.spi.settings.SettingText;

import org.apache.felix.framework.FrameworkFactory;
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
 * The OSGi framework of one node with the bundles of the installation.
 *
 * <p>Used by the thread that starts the node; {@link #stop} and {@link #awaitStop} may be called by
 * any thread.
 */
public final class Container {

    /** Manifest header by which a bundle says which role it brings. */
    static final String ROLE_HEADER = "Waystation-Role";

    private static final String PLUGIN_WATCHER = "org.apache.felix.fileinstall";

    /** Prefix of a bundle's location: Felix reads the jar where it lies instead of copying it. */
    private static final String REFERENCE = "reference:file:";

    private final Framework framework;
    private final StartErrors errors = new StartErrors();
    private final List<Bundle> installed = new ArrayList<>();
    private final Replacements replacements;

    private Container(Framework framework) {
        this.framework = framework;
        replacements = new Replacements(framework);
    }

    /**
     * Makes the framework and installs every bundle; nothing of ours runs yet but the container's
     * own level.
     */
    public static Container boot(Installation installation, Home home, Build build) {
        deleteTree(home.container());
        try {
            NativeLibraries.chooseDirectory(home.container());
        } catch (IOException e) {
            throw new StartException(FileErrors.describe(e), e);
        }
        Container container =
                new Container(
                        new FrameworkFactory()
                                .newFramework(FrameworkProperties.of(installation, home, build)));
        try {
            container.framework.init(container.errors);
            BundleContext context = container.framework.getBundleContext();
            context.addFrameworkListener(container.errors);
            context.addBundleListener(new ClassLockCleaner(context));
            for (BundleFiles.BundleFile file : BundleFiles.find(installation.bundles())) {
                container.install(file);
            }
            container.replacements.begin(
                    container.installed, List.of(installation.plugins(), home.plugins()));
            container.framework.start();
        } catch (BundleException e) {
            throw new StartException("The OSGi framework failed to start: " + e.getMessage(), e);
        }
        container.errors.throwIfAny();
        return container;
    }

    private void install(BundleFiles.BundleFile file) {
        try {
            Bundle bundle =
                    framework.getBundleContext().installBundle(REFERENCE + path(file.jar()));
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

    /** Felix decodes what follows the protocol as a form field, in which a '+' is a blank. */
    private static String path(Path jar) {
        return jar.toUri().getRawPath().replace("+", "%2B");
    }

    public BundleContext context() {
        return framework.getBundleContext();
    }

    /** Roles that the installed bundles bring. */
    public Set<Role> installedRoles() {
        Set<Role> roles = EnumSet.noneOf(Role.class);
        for (Bundle bundle : installed) {
            String header = bundle.getHeaders().get(ROLE_HEADER);
            if (header != null) {
                for (String word : SettingText.split(header)) {
                    roles.add(
                            Role.of(word)
                                    .orElseThrow(
                                            () ->
                                                    new StartException(
                                                            bundle.getLocation()
                                                                    + ": "
                                                                    + ROLE_HEADER
                                                                    + ": "
                                                                    + word
                                                                    + " is not one of "
                                                                    + String.join(
                                                                            ", ", Role.words()))));
                }
            }
        }
        return roles;
    }

    /**
     * Whether a bundle belongs to the installation, so that its failure is the node's; plugins do
     * not.
     */
    public boolean isOurs(long bundleId) {
        return installed.stream().anyMatch(bundle -> bundle.getBundleId() == bundleId);
    }

    /**
     * Raises the start level to that of the roles and waits for it.
     *
     * @throws StartException when a bundle of the installation does not start, or hangs for longer
     *     than {@code limit}
     */
    public void startRoles(Duration limit) throws InterruptedException {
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
        boolean inTime = reached.await(limit.toMillis(), TimeUnit.MILLISECONDS);
        errors.throwIfAny();
        if (!inTime) {
            throw new StartException(
                    "Startup timed out after "
                            + limit.toSeconds()
                            + " s: "
                            + BundleStates.describe(framework, Bundle.STARTING));
        }
        errors.close();
    }

    /**
     * Goes on in the background: a plugin that hangs while it starts keeps only other plugins
     * waiting.
     */
    public void startPlugins() {
        installed.stream()
                .filter(bundle -> PLUGIN_WATCHER.equals(bundle.getSymbolicName()))
                .forEach(
                        bundle ->
                                PluginDirectory.watch(
                                        framework.getBundleContext(), bundle, replacements));
        framework.adapt(FrameworkStartLevel.class).setStartLevel(StartLevels.PLUGIN_WATCH);
    }

    /**
     * Stops everything in reverse order.
     *
     * @return whether all of it stopped in time; if not, what hangs is in the log
     */
    public boolean stop(Duration limit) throws InterruptedException {
        try {
            framework.stop();
            FrameworkEvent event = framework.waitForStop(limit.toMillis());
            return event.getType() != FrameworkEvent.WAIT_TIMEDOUT;
        } catch (BundleException e) {
            throw new StartException("The OSGi framework failed to stop: " + e.getMessage(), e);
        }
    }

    /** What has not stopped, for the operator: bundles and the thread that stops them. */
    public String hanging() {
        return BundleStates.describe(framework, Bundle.STOPPING);
    }

    public void awaitStop() throws InterruptedException {
        framework.waitForStop(0);
    }

    private static void deleteTree(Path folder) {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(folder)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new StartException("Cannot clear " + folder + ": " + e, e);
        }
    }
}
