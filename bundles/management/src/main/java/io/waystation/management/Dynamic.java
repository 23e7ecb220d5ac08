package io.waystation.management;

import org.osgi.framework.BundleContext;

import java.util.Optional;

/**
 * A service that can be absent or replaced while management runs, such as the DR link or the local
 * broker. A class declares one as a constructor parameter, and must not keep what it finds.
 * Thread-safe.
 */
@FunctionalInterface
public interface Dynamic<T> {
    /** Follows the OSGi service of a type. Only components and features call this. */
    static <T> Dynamic<T> in(BundleContext container, Class<T> type) {
        return () ->
                Optional.ofNullable(container.getServiceReference(type)).map(container::getService);
    }

    /** Returns the service if it runs now. */
    Optional<T> find();
}
