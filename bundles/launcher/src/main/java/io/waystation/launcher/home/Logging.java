package io.waystation.launcher.home;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.util.StatusPrinter2;

import io.waystation.launcher.text.LogEscaping;
import io.waystation.launcher.text.LogRepeats;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;

/** Configures Logback from {@code etc/logback.xml} in the home directory. */
public final class Logging {

    /** The system property that names the log directory; used by {@code etc/logback.xml}. */
    static final String DIRECTORY_PROPERTY = "waystation.log";

    /** Libraries that start in the background, and so may still be starting when the node stops. */
    private static final List<String> BACKGROUND_LIBRARIES =
            List.of(
                    "org.atmosphere",
                    "com.vaadin",
                    "org.eclipse.jetty",
                    "org.apache.felix.fileinstall");

    private Logging() {}

    public static void configure(Home home) {
        Path own = home.etc().resolve("logback.xml");
        // A read-only directory gets no copy of the default.
        Path file =
                Files.exists(own) || Files.isWritable(home.etc())
                        ? own
                        : Installation.find().etc().resolve("logback.xml");
        if (!Files.exists(file)) {
            throw new ConfigurationException(
                    List.of(file + " is missing; copy it from the installation's etc directory"));
        }
        LoggerContext context = context();
        context.reset();
        // Logback would start four threads for its one periodic task, the scan of the file.
        if (context.getScheduledExecutorService() instanceof ThreadPoolExecutor scanner) {
            scanner.setCorePoolSize(1);
        }
        LogEscaping.install();
        LogRepeats.install(context, System::nanoTime);
        // Use a system property, because Logback clears context properties when it reloads the
        // file.
        System.setProperty(DIRECTORY_PROPERTY, home.log().toString());
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        try {
            configurator.doConfigure(file.toFile());
        } catch (JoranException e) {
            throw new ConfigurationException(List.of(file + ": " + Causes.describe(e)));
        }
        new StatusPrinter2().printInCaseOfErrorsOrWarnings(context);
    }

    /**
     * Disables logging. Client commands call this, because their errors are already reported as
     * exceptions.
     */
    public static void mute() {
        context().getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
    }

    /**
     * Turns off the logging of libraries that start in the background, because they log errors if
     * the node shuts down while they are still starting. The Atmosphere web library, for example,
     * cannot register its shutdown hook once the JVM is exiting.
     */
    public static void beginShutdown() {
        LoggerContext context = context();
        BACKGROUND_LIBRARIES.forEach(name -> context.getLogger(name).setLevel(Level.OFF));
    }

    /** Flushes buffered log events and stops logging. */
    public static void close() {
        context().stop();
    }

    /** SLF4J returns a substitute while another thread initializes it under this monitor. */
    @SuppressWarnings("LockOnNonEnclosingClassLiteral")
    private static LoggerContext context() {
        synchronized (LoggerFactory.class) {
            return (LoggerContext) LoggerFactory.getILoggerFactory();
        }
    }
}
