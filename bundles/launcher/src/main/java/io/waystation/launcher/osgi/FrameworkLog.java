package io.waystation.launcher.osgi;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import org.slf4j.LoggerFactory;

/** Forwards Felix's own log messages to SLF4J. */
final class FrameworkLog extends org.apache.felix.framework.Logger {

    private static final org.slf4j.Logger LOG = LoggerFactory.getLogger("osgi.framework");

    @Override
    @SuppressWarnings("rawtypes") // The overridden method declares a raw type.
    protected void doLog(
            @Nullable Bundle bundle,
            @Nullable ServiceReference reference,
            int level,
            String message,
            @Nullable Throwable throwable) {
        String text = bundle == null ? message : bundle.getSymbolicName() + ": " + message;
        switch (level) {
            case LOG_ERROR -> LOG.error(text, throwable);
            case LOG_WARNING -> LOG.warn(text, throwable);
            case LOG_INFO -> LOG.info(text, throwable);
            default -> LOG.debug(text, throwable);
        }
    }
}
