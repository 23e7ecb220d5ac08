package io.waystation.launcher.osgi;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.service.log.LogService;
import org.osgi.service.log.Logger;
import org.osgi.service.log.LoggerFactory;
import org.slf4j.event.Level;

import java.util.Map;

/**
 * Implements the OSGi Log Service for SCR, ConfigurationAdmin and the plugin watcher. It forwards
 * their messages to SLF4J under the name of the calling bundle. Waystation's bundles use SLF4J
 * directly.
 */
final class LogBridge implements BundleActivator, ServiceFactory<LogService> {

    @Override
    public void start(BundleContext context) {
        String[] types = {LogService.class.getName(), LoggerFactory.class.getName()};
        context.registerService(types, this, FrameworkUtil.asDictionary(Map.of()));
    }

    @Override
    public void stop(BundleContext context) {
        // The framework unregisters the service automatically.
    }

    @Override
    public LogService getService(Bundle bundle, ServiceRegistration<LogService> registration) {
        return new BundleLog(bundle, registration.getReference().getBundle());
    }

    @Override
    public void ungetService(
            Bundle bundle, ServiceRegistration<LogService> registration, LogService service) {
        // The service holds no resources to release.
    }

    /** The log service instance of one bundle. */
    private record BundleLog(Bundle owner, Bundle framework) implements LogService {

        @Override
        @Deprecated
        public void log(int level, String message) {
            log(level, message, null);
        }

        @Override
        @Deprecated
        public void log(int level, String message, @Nullable Throwable exception) {
            Level slf4j =
                    switch (level) {
                        case LOG_ERROR -> Level.ERROR;
                        case LOG_WARNING -> Level.WARN;
                        case LOG_INFO -> Level.INFO;
                        default -> Level.DEBUG;
                    };
            org.slf4j.LoggerFactory.getLogger(nameOf(owner))
                    .atLevel(slf4j)
                    .setCause(exception)
                    .log(message);
        }

        @Override
        @Deprecated
        public void log(ServiceReference<?> reference, int level, String message) {
            log(level, reference + ": " + message, null);
        }

        @Override
        @Deprecated
        public void log(
                ServiceReference<?> reference,
                int level,
                String message,
                @Nullable Throwable exception) {
            log(level, reference + ": " + message, exception);
        }

        @Override
        public Logger getLogger(String name) {
            return getLogger(owner, name, Logger.class);
        }

        @Override
        public Logger getLogger(Class<?> type) {
            return getLogger(type.getName());
        }

        @Override
        public <L extends Logger> L getLogger(String name, Class<L> type) {
            return getLogger(owner, name, type);
        }

        @Override
        public <L extends Logger> L getLogger(Class<?> type, Class<L> loggerType) {
            return getLogger(owner, type.getName(), loggerType);
        }

        @Override
        public <L extends Logger> L getLogger(Bundle bundle, String name, Class<L> type) {
            return BridgedLogger.of(nameOf(bundle), type, this::isStarting);
        }

        private boolean isStarting() {
            return framework.adapt(FrameworkStartLevel.class).getStartLevel() <= StartLevels.ROLES;
        }

        private static String nameOf(Bundle bundle) {
            String name = bundle.getSymbolicName();
            return name == null ? bundle.getLocation() : name;
        }
    }
}
