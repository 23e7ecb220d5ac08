package io.waystation.system.release;

import java.io.IOException;
import java.net.URLClassLoader;

import javax.jms.ConnectionFactory;
import javax.jms.XAConnectionFactory;

/** The JMS client of the release that the nodes run, in a class loader of its own. */
final class JmsClient implements AutoCloseable {
    static final String MODULE = "jms-javax";
    static final String FACTORY = "io.waystation.jms.WaystationConnectionFactory";

    private final Deployment nodes;
    private final URLClassLoader loader;

    JmsClient(Deployment nodes) throws IOException {
        this.nodes = nodes;
        loader = nodes.release().classLoaderSharing(MODULE, "javax.jms.");
    }

    /** Returns a factory for the nodes as they are now, which includes whether they enforce TLS. */
    ConnectionFactory factory() throws ReflectiveOperationException {
        return loader.loadClass(FACTORY)
                .asSubclass(ConnectionFactory.class)
                .getConstructor(String.class)
                .newInstance(nodes.jmsUrl());
    }

    XAConnectionFactory xaFactory() throws ReflectiveOperationException {
        return (XAConnectionFactory) factory();
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
