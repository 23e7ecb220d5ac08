package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Target;

import java.lang.reflect.Proxy;

import javax.jms.ConnectionFactory;

/** ActiveMQ's client 5.19, with its defaults. */
public final class OpenWireDriver extends JmsDriver {
    public OpenWireDriver(Target target) {
        super(target);
    }

    @Override
    ConnectionFactory factory(Mode mode) throws ReflectiveOperationException {
        String url = url("tcp://");
        if (mode == Mode.REQUEST_REPLY) {
            // Artemis ships without advisories, so this client would think that no reply queue
            // exists.
            url += (url.contains("?") ? "&" : "?") + "jms.watchTopicAdvisories=false";
        }
        ConnectionFactory factory = load("org.apache.activemq.ActiveMQConnectionFactory", url);
        // The workloads call createContext(int), which this client supports only with a user.
        return (ConnectionFactory)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {ConnectionFactory.class},
                        (_, _, arguments) -> factory.createContext(null, null, (int) arguments[0]));
    }
}
