package io.waystation.launcher.osgi;

import io.waystation.launcher.home.Causes;
import io.waystation.launcher.home.StartException;

import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkListener;
import org.osgi.framework.ServiceException;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * Collects OSGi framework errors while the built-in bundles start. Errors that occur after {@link
 * #close}, including plugin errors, are only logged.
 */
final class StartErrors implements FrameworkListener {

    private final List<FrameworkEvent> events = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    @Override
    public void frameworkEvent(FrameworkEvent event) {
        // Ignore service factory errors, which are only a consequence of a failed component. The
        // Components class reports that failure with its root cause.
        boolean isConsequence =
                event.getThrowable() instanceof ServiceException e
                        && e.getType() == ServiceException.FACTORY_ERROR;
        if (!closed && event.getType() == FrameworkEvent.ERROR && !isConsequence) {
            events.add(event);
        }
    }

    void throwIfAny() {
        if (!events.isEmpty()) {
            throw new StartException(
                    events.stream()
                            .map(StartErrors::describe)
                            .collect(Collectors.joining(System.lineSeparator())),
                    events.getFirst().getThrowable());
        }
    }

    void close() {
        closed = true;
    }

    private static String describe(FrameworkEvent event) {
        return "Bundle "
                + event.getBundle().getSymbolicName()
                + " failed to start: "
                + Causes.describe(event.getThrowable());
    }
}
