package io.waystation.launcher.osgi;

import org.osgi.framework.Bundle;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;

/**
 * Initializes the class that a built-in bundle names in its {@value #HEADER} header, on a second
 * thread. Felix starts bundles one at a time, and would otherwise also unpack their embedded jars
 * and link their native libraries on that thread.
 */
final class Preloader {
    private static final String HEADER = "Waystation-Preload";
    private static final Logger LOG = LoggerFactory.getLogger(Preloader.class);

    private Preloader() {}

    /** Resolves the bundles, and returns while their classes are being initialized. */
    static void start(Framework framework, List<Bundle> bundles) {
        // Resolving takes Felix's global lock, which a second thread could make a starting bundle
        // fail to get. A bundle that cannot be resolved is reported when it starts.
        if (framework.adapt(FrameworkWiring.class).resolveBundles(bundles)) {
            Thread _ =
                    Thread.ofPlatform()
                            .daemon()
                            .name("preload")
                            .start(() -> bundles.forEach(Preloader::preload));
        }
    }

    private static void preload(Bundle bundle) {
        try {
            String name = bundle.getHeaders().get(HEADER);
            if (name != null) {
                Class<?> _ = Class.forName(name, true, bundle.loadClass(name).getClassLoader());
            }
        } catch (ClassNotFoundException | LinkageError | IllegalStateException e) {
            // The component that needs the class fails too, and reports it to the operator.
            LOG.info("Failed to preload bundle {}", bundle.getSymbolicName(), e);
        }
    }
}
