package io.waystation.simulation.plugin;

import com.example.waystation.hold.HoldStrategy;

import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.spi.WaystationException;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicationStrategy;

import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** A plugin that provides the sample strategy, and calls its test when it starts on a node. */
public final class TestPlugin implements BundleActivator {
    static final String NAME = "test-plugin";

    /** The header that replaces the sample strategy: "none", "broken" or "replicated". */
    static final String STRATEGY = "Test-Strategy";

    /** Larger than two chunks of the transfer between nodes. */
    private static final int PADDING_BYTES = 600_000;

    private static final String HOOK = "Test-Hook";
    private static final Map<String, Consumer<String>> HOOKS = new ConcurrentHashMap<>();

    /** Returns a jar that starts on every node. */
    public static byte[] jar(String version) throws IOException {
        return jar(version, Map.of(), _ -> {});
    }

    /**
     * Returns a jar.
     *
     * @param onStart receives the node's name, and fails the start by throwing
     */
    static byte[] jar(String version, Map<String, String> headers, Consumer<String> onStart)
            throws IOException {
        String hook = UUID.randomUUID().toString();
        HOOKS.put(hook, onStart);
        Manifest manifest = new Manifest();
        Map.of(
                        "Manifest-Version",
                        "1.0",
                        "Bundle-ManifestVersion",
                        "2",
                        "Bundle-SymbolicName",
                        NAME,
                        "Bundle-Version",
                        version,
                        "Bundle-Activator",
                        TestPlugin.class.getName(),
                        HOOK,
                        hook)
                .forEach(manifest.getMainAttributes()::putValue);
        headers.forEach(manifest.getMainAttributes()::putValue);
        byte[] padding = new byte[PADDING_BYTES];
        new Random(1).nextBytes(padding);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes, manifest)) {
            jar.putNextEntry(new JarEntry("padding"));
            jar.write(padding);
        }
        return bytes.toByteArray();
    }

    @Override
    public void start(BundleContext context) {
        Path home = Path.of(URI.create(context.getBundle().getLocation())).getParent().getParent();
        HOOKS.get(context.getBundle().getHeaders().get(HOOK)).accept(home.getFileName().toString());
        String variant = String.valueOf(context.getBundle().getHeaders().get(STRATEGY));
        if (!variant.equals("none")) {
            context.registerService(ReplicationStrategy.class, strategy(variant, context), null);
        }
    }

    private static ReplicationStrategy strategy(String variant, BundleContext context) {
        return switch (variant) {
            case "broken" ->
                    new Named(
                            "hold",
                            _ -> {
                                throw new WaystationException(
                                        WaystationException.Category.ERROR, "cannot open");
                            });
            case "replicated" -> new Named("replicated", new SyncStrategy()::open);
            default -> new HoldStrategy(context);
        };
    }

    private record Named(String name, Function<ReplicaContext, Replica> replicas)
            implements ReplicationStrategy {
        @Override
        public Replica open(ReplicaContext context) {
            return replicas.apply(context);
        }
    }

    @Override
    public void stop(BundleContext context) {}
}
