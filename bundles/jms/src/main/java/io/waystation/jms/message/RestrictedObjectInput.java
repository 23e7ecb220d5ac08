package io.waystation.jms.message;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.lang.reflect.Proxy;

/** Deserializes only allowed classes, and loads them with the application's class loader. */
final class RestrictedObjectInput extends ObjectInputStream {

    private final ClassAllowList allowed;

    RestrictedObjectInput(byte[] serialized, ClassAllowList allowed) throws IOException {
        super(new ByteArrayInputStream(serialized));
        this.allowed = allowed;
        ArrayLengthFilter.install(this, serialized.length);
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass descriptor)
            throws IOException, ClassNotFoundException {
        allowed.check(descriptor.getName());
        try {
            return Class.forName(
                    descriptor.getName(), false, Thread.currentThread().getContextClassLoader());
        } catch (ClassNotFoundException e) {
            return super.resolveClass(descriptor);
        }
    }

    @Override
    protected Class<?> resolveProxyClass(String[] interfaces)
            throws IOException, ClassNotFoundException {
        allowed.check(Proxy.class.getName());
        for (String name : interfaces) {
            allowed.check(name);
        }
        return super.resolveProxyClass(interfaces);
    }
}
