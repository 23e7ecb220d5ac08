package io.waystation.jmstests;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.Enumeration;
import java.util.stream.Stream;

/**
 * Presents a {@code jakarta.jms} provider to the {@code javax.jms} tests. Each JMS object that
 * crosses the boundary, in either direction, is wrapped in a proxy with the other API's interfaces.
 */
public record JakartaBridge(Object target) implements InvocationHandler {
    /** Returns the value as the other API sees it. Values of other types are unchanged. */
    public static Object convert(Object value) {
        if (value == null) {
            return null;
        }
        if (Proxy.isProxyClass(value.getClass())
                && Proxy.getInvocationHandler(value) instanceof JakartaBridge bridge) {
            return bridge.target;
        }
        if (value instanceof Throwable failure) {
            return convertFailure(failure);
        }
        Class<?>[] interfaces =
                jmsTypes(value.getClass())
                        .distinct()
                        .map(JakartaBridge::counterpart)
                        .toArray(Class<?>[]::new);
        return interfaces.length == 0
                ? value
                : Proxy.newProxyInstance(
                        JakartaBridge.class.getClassLoader(), interfaces, new JakartaBridge(value));
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        Class<?>[] parameters =
                Stream.of(method.getParameterTypes())
                        .map(JakartaBridge::counterpart)
                        .toArray(Class<?>[]::new);
        Object[] converted =
                arguments == null
                        ? null
                        : Stream.of(arguments).map(JakartaBridge::convert).toArray();
        try {
            Object result =
                    counterpart(method.getDeclaringClass())
                            .getMethod(method.getName(), parameters)
                            .invoke(target, converted);
            return method.getReturnType() == Enumeration.class
                    ? convertAll((Enumeration<?>) result)
                    : convert(result);
        } catch (InvocationTargetException e) {
            throw convertFailure(e.getCause());
        }
    }

    private static Enumeration<?> convertAll(Enumeration<?> elements) {
        return Collections.enumeration(
                Collections.list(elements).stream().map(JakartaBridge::convert).toList());
    }

    private static Throwable convertFailure(Throwable failure) {
        Class<?> type = jmsTypes(failure.getClass()).findFirst().orElse(null);
        try {
            return type == null
                    ? failure
                    : (Throwable)
                            counterpart(type)
                                    .getConstructor(String.class)
                                    .newInstance(failure.getMessage());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Cannot convert " + failure, e);
        }
    }

    /** Returns the JMS types that a type extends or implements, the most specific class first. */
    private static Stream<Class<?>> jmsTypes(Class<?> type) {
        if (isJms(type)) {
            return Stream.of(type);
        }
        return Stream.concat(
                        Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(JakartaBridge::jmsTypes);
    }

    private static boolean isJms(Class<?> type) {
        return type.getPackageName().equals("javax.jms")
                || type.getPackageName().equals("jakarta.jms");
    }

    private static Class<?> counterpart(Class<?> type) {
        if (!isJms(type)) {
            return type;
        }
        String other = type.getName().startsWith("javax.") ? "jakarta.jms." : "javax.jms.";
        try {
            return Class.forName(other + type.getSimpleName());
        } catch (ClassNotFoundException e) {
            throw new LinkageError("No counterpart of " + type, e);
        }
    }
}
