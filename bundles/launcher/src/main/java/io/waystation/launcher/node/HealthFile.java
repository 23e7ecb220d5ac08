package io.waystation.launcher.node;

import io.waystation.launcher.home.Home;

import org.osgi.framework.AllServiceListener;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The file from which {@code waystation status} reads the problems of a running node. A bundle
 * reports a problem by registering a service with the property {@code waystation.problem}.
 *
 * <p>The file stays open and is overwritten in place, because a node with a problem may have
 * neither file descriptors nor disk space left. Thread-safe.
 */
public final class HealthFile implements AllServiceListener {
    private static final Logger LOG = LoggerFactory.getLogger(HealthFile.class);
    static final String PROBLEM = "waystation.problem";
    private static final int BYTES = 4_096;

    private final RandomAccessFile file;
    private final Map<ServiceReference<?>, String> problems = new LinkedHashMap<>();

    private HealthFile(RandomAccessFile file) {
        this.file = file;
    }

    /** Keeps the file up to date while the OSGi framework is running. */
    static void maintain(Home home, BundleContext context) {
        try {
            HealthFile health = new HealthFile(new RandomAccessFile(path(home).toFile(), "rw"));
            health.write();
            context.addServiceListener(health, "(" + PROBLEM + "=*)");
        } catch (IOException | InvalidSyntaxException e) {
            LOG.warn("{} cannot be written: {}", path(home), e.toString());
        }
    }

    /** Returns the node's problems in one line; empty if it has none. */
    public static String read(Home home) throws IOException {
        return Files.exists(path(home))
                ? new String(Files.readAllBytes(path(home)), StandardCharsets.UTF_8).trim()
                : "";
    }

    private static Path path(Home home) {
        return home.data().resolve("node.health");
    }

    @Override
    public synchronized void serviceChanged(ServiceEvent event) {
        ServiceReference<?> service = event.getServiceReference();
        if (event.getType() == ServiceEvent.REGISTERED
                || event.getType() == ServiceEvent.MODIFIED) {
            problems.put(service, String.valueOf(service.getProperty(PROBLEM)));
        } else {
            problems.remove(service);
        }
        write();
    }

    private void write() {
        String line = String.join("; ", problems.values()).replaceAll("\\p{Cc}", " ");
        try {
            file.seek(0);
            file.write(Arrays.copyOf(line.getBytes(StandardCharsets.UTF_8), BYTES));
        } catch (IOException e) {
            LOG.warn("Failed to record the node's health: {}", e.toString());
        }
    }
}
