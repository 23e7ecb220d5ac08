package io.waystation.jmstests.frameworks;

import jakarta.jms.ConnectionFactory;

import java.util.Properties;

import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/**
 * Looks up Waystation's JMS connection factory through JNDI. The tests cannot reference the
 * provider's Jakarta classes directly, because those exist only after the jar is packaged.
 */
final class Provider {
    private Provider() {}

    @SuppressWarnings("BanJNDI") // The JNDI lookup is safe, because it is in memory and contacts no
    // remote server.
    static ConnectionFactory factory(String url) {
        Properties environment = new Properties();
        environment.setProperty(
                Context.INITIAL_CONTEXT_FACTORY,
                "io.waystation.jms.WaystationInitialContextFactory");
        environment.setProperty(Context.PROVIDER_URL, url);
        try {
            return (ConnectionFactory) new InitialContext(environment).lookup("ConnectionFactory");
        } catch (NamingException e) {
            throw new AssertionError(e);
        }
    }
}
