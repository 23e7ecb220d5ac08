package io.waystation.jmstests.frameworks;

import jakarta.jms.ConnectionFactory;

import java.util.Properties;

import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/**
 * Looks up the provider through JNDI, because its Jakarta classes exist only after the jar is
 * packaged.
 */
final class Provider {
    private Provider() {}

    @SuppressWarnings("BanJNDI") // The lookup is in memory, not remote.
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
