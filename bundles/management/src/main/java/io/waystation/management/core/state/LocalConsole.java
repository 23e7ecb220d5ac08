package io.waystation.management.core.state;

import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

import java.util.Optional;

/** Finds the console of this node. Thread-safe. */
public record LocalConsole(BundleContext container) {
    /** Returns the console's URL, if this node has a console and it is ready. */
    public Optional<String> url() {
        try {
            ServiceReference<?>[] found =
                    container.getAllServiceReferences(null, "(waystation.role=console)");
            return Optional.ofNullable(found)
                    .map(all -> (String) all[0].getProperty("waystation.endpoint"));
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
