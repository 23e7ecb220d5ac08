package io.waystation.system.warm.host;

import io.waystation.launcher.home.Build;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.osgi.BundleSource;
import io.waystation.launcher.osgi.Container;
import io.waystation.system.server.Locations;

import org.apache.felix.framework.Felix;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.connect.ConnectModule;
import org.osgi.framework.connect.ModuleConnector;
import org.osgi.framework.launch.Framework;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives the frameworks of all warm nodes the same class loaders, through OSGi Connect. The class
 * loaders belong to one further framework that runs no role, so each bundle still sees only the
 * packages that it imports. Plugins are loaded per node, as in a process. Thread-safe.
 */
final class SharedBundles implements BundleSource, ModuleConnector {

    private static final String SCHEME = "shared:";

    /** Configuration Admin keeps its log service in a static field. */
    private static final String UNSHARED = "org.apache.felix.configadmin";

    private static @Nullable SharedBundles instance;

    private final BundleContext owner;
    private final Map<String, SharedContent> contents = new ConcurrentHashMap<>();

    private SharedBundles() throws IOException {
        Path scratch =
                Files.createTempDirectory(Files.createDirectories(Locations.servers()), "shared-");
        Home home = new Home(scratch);
        Installation installation = Installation.find();
        home.create(installation);
        NodeLog.install(home);
        owner = Container.boot(installation, home, Build.read(), BundleSource.JARS).context();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(scratch.toFile())));
    }

    /** Returns the JVM's instance, and creates it on first use. */
    static synchronized SharedBundles load() {
        if (instance == null) {
            try {
                instance = new SharedBundles();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return instance;
    }

    private static void delete(File file) {
        for (File child : Optional.ofNullable(file.listFiles()).orElse(new File[0])) {
            delete(child);
        }
        boolean _ = file.delete();
    }

    @Override
    public Framework newFramework(Path storage, Map<String, Object> properties) {
        return new Felix(properties, this);
    }

    @Override
    public String locationOf(Path jar) {
        String ownLocation = BundleSource.JARS.locationOf(jar);
        Bundle loaded = owner.getBundle(ownLocation);
        if (loaded.getSymbolicName().equals(UNSHARED)) {
            return ownLocation;
        }
        contents.computeIfAbsent(SCHEME + jar, _ -> new SharedContent(jar, loaded));
        return SCHEME + jar;
    }

    @Override
    public Optional<ConnectModule> connect(String location) {
        return Optional.ofNullable(contents.get(location)).map(content -> () -> content);
    }

    @Override
    public void initialize(File storage, Map<String, String> configuration) {}

    @Override
    public Optional<BundleActivator> newBundleActivator() {
        return Optional.empty();
    }
}
