package io.waystation.simulation.embedded;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;

import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Redirects each log line from the console to the log sink of the node whose thread wrote it.
 * Thread-safe.
 */
public final class CapturedLogs implements AutoCloseable {
    /** The current node's log sink, which the threads that the node starts inherit. */
    private static final ThreadLocal<Consumer<String>> SINK = new InheritableThreadLocal<>();

    private final List<Logger> loggers =
            List.of(logger("io.waystation", Level.INFO), logger("com.alipay", Level.WARN));

    private static Logger logger(String name, Level level) {
        UnsynchronizedAppenderBase<ILoggingEvent> appender =
                new UnsynchronizedAppenderBase<>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        Consumer<String> sink = SINK.get();
                        if (sink != null) {
                            sink.accept(format(event));
                        }
                    }
                };
        Logger logger = (Logger) LoggerFactory.getLogger(name);
        appender.setContext(logger.getLoggerContext());
        appender.start();
        logger.addAppender(appender);
        logger.setAdditive(false);
        logger.setLevel(level);
        return logger;
    }

    private static String format(ILoggingEvent event) {
        String line = event.getLevel() + " " + event.getFormattedMessage();
        return event.getThrowableProxy() == null
                ? line
                : line + "\n" + ThrowableProxyUtil.asString(event.getThrowableProxy());
    }

    /** Runs work whose log lines, and those of the threads that it starts, go to a sink. */
    public static <T> T within(Consumer<String> sink, Callable<T> work) throws Exception {
        SINK.set(sink);
        try {
            return work.call();
        } finally {
            SINK.remove();
        }
    }

    @Override
    public void close() {
        for (Logger logger : loggers) {
            logger.detachAndStopAllAppenders();
            logger.setAdditive(true);
            logger.setLevel(null);
        }
    }
}
