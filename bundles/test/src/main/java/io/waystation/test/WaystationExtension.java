package io.waystation.test;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

import java.util.Objects;

/** Implements {@link WaystationTest}. Stateless. */
final class WaystationExtension implements BeforeEachCallback, ParameterResolver {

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

    static TestBroker broker(WaystationTest declaration) {
        TestBroker broker = TestBroker.shared(declaration.nodes());
        for (String topic : declaration.topics()) {
            broker.createTopic(topic);
        }
        return broker;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        WaystationTest declaration = declarationOf(context);
        TestBroker broker = broker(declaration);
        if (declaration.reset()) {
            broker.reset();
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
