package io.waystation.test;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.Objects;

/** Implements {@link WaystationTest}. Thread-safe. */
final class WaystationExtension
        implements BeforeEachCallback, AfterEachCallback, ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(WaystationExtension.class);

    /** Set by {@link CachedContexts}, which this class cannot name because Spring is optional. */
    static volatile Runnable closeIdleContexts = () -> {};

    /** Finds the annotation on a class, or on the class that encloses a nested test. */
    static @Nullable WaystationTest declarationOf(Class<?> testClass) {
        for (Class<?> type = testClass; type != null; type = type.getEnclosingClass()) {
            WaystationTest found =
                    AnnotationSupport.findAnnotation(type, WaystationTest.class).orElse(null);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    static TestBrokerOptions optionsOf(WaystationTest declaration) {
        TestBrokerOptions options = TestBrokerOptions.nodes(declaration.nodes());
        for (String setting : declaration.settings()) {
            String[] parts = split("settings", setting);
            options = options.setting(parts[0], parts[1]);
        }
        for (String user : declaration.users()) {
            String[] parts = split("users", user);
            options = options.user(parts[0], parts[1]);
        }
        for (String plugin : declaration.plugins()) {
            options = options.plugin(plugin);
        }
        String definitions = declaration.definitions();
        return definitions.isEmpty() ? options : options.definitions(locate(definitions));
    }

    private static String[] split(String attribute, String entry) {
        String[] parts = entry.trim().split("\\s*=\\s*", 2);
        if (parts.length < 2) {
            throw new IllegalArgumentException(
                    "An entry of @WaystationTest(" + attribute + ") has no '=': " + entry);
        }
        return parts;
    }

    private static Path locate(String name) {
        URL resource = Thread.currentThread().getContextClassLoader().getResource(name);
        return resource != null && resource.getProtocol().equals("file")
                ? Paths.get(URI.create(resource.toString()))
                : Paths.get(name);
    }

    static TestBroker broker(WaystationTest declaration) {
        TestBroker broker = TestBroker.shared(optionsOf(declaration));
        for (String topic : declaration.topics()) {
            broker.createTopic(topic);
        }
        return broker;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        closeIdleContexts.run();
        WaystationTest declaration = declarationOf(context);
        TestBroker broker = broker(declaration);
        // JUnit would close the broker itself at the end of the test.
        Logs logs = broker::saveLogs;
        context.getStore(NAMESPACE).put(Logs.class, logs);
        if (declaration.reset()) {
            broker.reset();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Logs logs = (Logs) context.getStore(NAMESPACE).get(Logs.class);
        Throwable failure = context.getExecutionException().orElse(null);
        if (logs != null && failure != null && !(failure instanceof TestAbortedException)) {
            String note = "The logs of Waystation's nodes are in " + logs.save();
            failure.addSuppressed(new LogLocation(note));
            // Some reports omit suppressed exceptions.
            System.err.println(note);
        }
    }

    private interface Logs {
        Path save();
    }

    /** A note on a test's failure. */
    private static final class LogLocation extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LogLocation(String note) {
            super(note, null, false, false);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestBroker.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return broker(declarationOf(context));
    }

    private static WaystationTest declarationOf(ExtensionContext context) {
        return Objects.requireNonNull(declarationOf(context.getRequiredTestClass()));
    }
}
