package io.waystation.system.client;

import io.waystation.system.server.Locations;

import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Loads one RocketMQ client version, together with the adapter classes of the {@code driver}
 * package, in an isolated class loader. Only the types in this package are shared with the tests,
 * so client versions cannot conflict. The class loaders are never closed, because the client's
 * threads live as long as the JVM.
 */
final class ClientLoader {
    private static final String DRIVER = "io.waystation.system.driver.";
    private static final String JSON_LOADER = "com.alibaba.fastjson2.util.DynamicClassLoader";

    /**
     * The connect timeout. With the clients' default of 3 s, a server on a busy machine would
     * appear unreachable.
     */
    private static final int CONNECT_TIMEOUT_MS = 30_000;

    private static final Map<ClientVersion, ClientLoader> LOADED =
            new EnumMap<>(ClientVersion.class);

    private final BiFunction<String, Identity, RocketClient> factory;

    private ClientLoader(BiFunction<String, Identity, RocketClient> factory) {
        this.factory = factory;
    }

    static synchronized ClientLoader of(ClientVersion version) {
        return LOADED.computeIfAbsent(version, ClientLoader::load);
    }

    RocketClient connect(String nameServer, Identity identity) {
        return factory.apply(nameServer, identity);
    }

    private static ClientLoader load(ClientVersion version) {
        // Set these system properties before loading the client, which reads them only once, during
        // class initialization.
        String key = "rocketmq.serialize.type";
        System.setProperty(key, version.serialization());
        System.setProperty(
                "com.rocketmq.remoting.client.connect.timeout",
                Integer.toString(CONNECT_TIMEOUT_MS));
        try {
            ClassLoader loader =
                    new URLClassLoader(version.name(), classPath(version), new SharedTypesLoader());
            initialize(loader);
            Object instance =
                    Class.forName(DRIVER + "DriverFactory", true, loader)
                            .getConstructor()
                            .newInstance();
            @SuppressWarnings("unchecked")
            BiFunction<String, Identity, RocketClient> factory =
                    (BiFunction<String, Identity, RocketClient>) instance;
            return new ClientLoader(factory);
        } catch (ReflectiveOperationException | MalformedURLException e) {
            throw new IllegalStateException("client " + version + " cannot be loaded", e);
        } finally {
            System.clearProperty(key);
        }
    }

    /**
     * The client's logging and JSON libraries would otherwise bind to copies on the test's class
     * path.
     */
    private static void initialize(ClassLoader loader) throws ClassNotFoundException {
        Thread thread = Thread.currentThread();
        ClassLoader context = thread.getContextClassLoader();
        thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        try {
            Class.forName("org.apache.rocketmq.remoting.protocol.RemotingCommand", true, loader);
            if (loader.getResource(JSON_LOADER.replace('.', '/') + ".class") != null) {
                Class.forName(JSON_LOADER, true, loader);
            }
        } finally {
            thread.setContextClassLoader(context);
        }
    }

    private static URL[] classPath(ClientVersion version) throws MalformedURLException {
        List<URL> urls = new ArrayList<>();
        urls.add(Locations.ownClasses().toUri().toURL());
        for (Path jar : Locations.rocketMqJars(version.version())) {
            urls.add(new File(jar.toString()).toURI().toURL());
        }
        return urls.toArray(URL[]::new);
    }

    /**
     * The parent of a client's class loader. It exposes only the JDK and the types that the driver
     * and the tests share.
     */
    private static final class SharedTypesLoader extends ClassLoader {
        private static final String SHARED = "io.waystation.system.client.";

        SharedTypesLoader() {
            super("interfaces", ClassLoader.getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.startsWith(SHARED)) {
                return ClientLoader.class.getClassLoader().loadClass(name);
            }
            throw new ClassNotFoundException(name);
        }
    }
}
