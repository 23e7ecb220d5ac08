package io.waystation.launcher.osgi;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.ServiceReference;
import org.osgi.service.log.Logger;
import org.osgi.service.log.LoggerConsumer;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Adapts an SLF4J logger to the OSGi logger interface. It is a dynamic proxy because the interface
 * has five overloads per level, which can all be dispatched by method name and arguments.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class BridgedLogger implements InvocationHandler {

    /**
     * Matches the messages that Declarative Services logs when a component or one of its
     * dependencies fails to start.
     */
    private static final Pattern ACTIVATION_FAILURE =
            Pattern.compile(
                    "Error during instantiation|The activate method has thrown|Could not get"
                            + " service from ref");

    private final org.slf4j.Logger target;
    private final BooleanSupplier isStarting;

    private BridgedLogger(org.slf4j.Logger target, BooleanSupplier isStarting) {
        this.target = target;
        this.isStarting = isStarting;
    }

    static <L extends Logger> L of(String name, Class<L> type, BooleanSupplier isStarting) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        new BridgedLogger(LoggerFactory.getLogger(name), isStarting)));
    }

    @Override
    public @Nullable Object invoke(
            Object proxy, Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
        String name = method.getName();
        if (method.getDeclaringClass() == Object.class) {
            return invokeObjectMethod(proxy, name, arguments);
        }
        if (name.equals("getName")) {
            return target.getName();
        }
        if (name.startsWith("is")) {
            return target.isEnabledForLevel(
                    level(name.substring(2, name.length() - "Enabled".length())));
        }
        Level level = level(name);
        if (arguments == null || !target.isEnabledForLevel(level)) {
            return null;
        }
        if (arguments[0] instanceof LoggerConsumer<?> consumer) {
            accept(consumer, (Logger) proxy);
        } else if (ACTIVATION_FAILURE.matcher(String.valueOf(arguments[0])).find()
                && isStarting.getAsBoolean()) {
            // Log an activation failure at INFO, so that its stack trace goes only to the log file.
            // The launcher prints the cause separately, in one line.
            log(target.atInfo(), arguments);
        } else {
            log(target.atLevel(level), arguments);
        }
        return null;
    }

    private static void log(LoggingEventBuilder first, @Nullable Object[] arguments) {
        Object[] values =
                arguments.length == 2 && arguments[1] instanceof Object[] array
                        ? array
                        : Arrays.copyOfRange(arguments, 1, arguments.length);
        LoggingEventBuilder event = first;
        for (Object value : values) {
            // The OSGi Log Service does not treat throwables and service references as format
            // arguments.
            if (value instanceof Throwable throwable) {
                event = event.setCause(throwable);
            } else if (!(value instanceof ServiceReference)) {
                event = event.addArgument(value);
            }
        }
        event.log(String.valueOf(arguments[0]));
    }

    private static <E extends Exception> void accept(LoggerConsumer<E> consumer, Logger logger)
            throws InvocationTargetException {
        try {
            consumer.accept(logger);
        } catch (Exception e) {
            throw new InvocationTargetException(e);
        }
    }

    private @Nullable Object invokeObjectMethod(
            Object proxy, String name, @Nullable Object @Nullable [] arguments) {
        return switch (name) {
            case "equals" -> arguments != null && proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default -> "logger " + target.getName();
        };
    }

    private static Level level(String name) {
        return name.equals("audit") ? Level.INFO : Level.valueOf(name.toUpperCase(Locale.ROOT));
    }
}
