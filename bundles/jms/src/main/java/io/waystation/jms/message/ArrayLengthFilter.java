package io.waystation.jms.message;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ObjectInputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/**
 * A deserialization filter that limits array lengths, so that a small serialized object cannot
 * exhaust the heap. It uses reflection because the filter API is in {@code sun.misc} on Java 8 and
 * in {@code java.io} since Java 9.
 */
final class ArrayLengthFilter implements InvocationHandler {

    private static final Logger LOG = LoggerFactory.getLogger(ArrayLengthFilter.class);
    private static final boolean JAVA_8 =
            "1.8".equals(System.getProperty("java.specification.version"));
    private static final String API = (JAVA_8 ? "sun.misc" : "java.io") + ".ObjectInputFilter";

    /**
     * The number of array elements allowed per byte of serialized input. It exceeds 1 because hash
     * tables allocate more slots than they have entries.
     */
    private static final long ELEMENTS_PER_BYTE = 8;

    private static final long ELEMENTS_MIN = 1 << 20;

    private final @Nullable Object jvmFilter;
    private long elementsLeft;

    private ArrayLengthFilter(@Nullable Object jvmFilter, int streamBytes) {
        this.jvmFilter = jvmFilter;
        elementsLeft = ELEMENTS_MIN + ELEMENTS_PER_BYTE * streamBytes;
    }

    /**
     * Installs the array length limit on a stream. A JVM-wide filter ({@code jdk.serialFilter})
     * still applies.
     */
    static void install(ObjectInputStream stream, int streamBytes) {
        try {
            Class<?> api = Class.forName(API);
            Class<?> config = Class.forName(API + "$Config");
            Object jvmFilter = config.getMethod("getSerialFilter").invoke(null);
            Object filter =
                    Proxy.newProxyInstance(
                            ArrayLengthFilter.class.getClassLoader(),
                            new Class<?>[] {api},
                            new ArrayLengthFilter(jvmFilter, streamBytes));
            if (JAVA_8) {
                config.getMethod("setObjectInputFilter", ObjectInputStream.class, api)
                        .invoke(null, stream, filter);
            } else {
                ObjectInputStream.class
                        .getMethod("setObjectInputFilter", api)
                        .invoke(stream, filter);
            }
        } catch (ReflectiveOperationException e) {
            LOG.debug("Array lengths are not limited: serialization filters require Java 8u121", e);
        }
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments)
            throws ReflectiveOperationException {
        if (method.getDeclaringClass() == Object.class) {
            return method.invoke(this, arguments);
        }
        long length =
                (Long) method.getParameterTypes()[0].getMethod("arrayLength").invoke(arguments[0]);
        elementsLeft -= Math.max(0, length);
        if (elementsLeft >= 0 && jvmFilter != null) {
            return method.invoke(jvmFilter, arguments);
        }
        return method.getReturnType()
                .getField(elementsLeft < 0 ? "REJECTED" : "UNDECIDED")
                .get(null);
    }
}
