package io.waystation.jmstests.spec;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.waystation.jmstests.JmsFixture;

import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.jms.client.ActiveMQJMSConnectionFactory;

import javax.jms.ConnectionFactory;

/**
 * The base class of tests that use only the JMS API. With {@code -Dprovider=artemis} they run
 * against embedded Artemis, which validates the tests' interpretation of the specification.
 */
abstract class SpecFixture extends JmsFixture {
    private static final boolean IS_REFERENCE = "artemis".equals(System.getProperty("provider"));

    private static ConnectionFactory reference;

    @Override
    protected ConnectionFactory createFactory() throws Exception {
        return IS_REFERENCE ? reference() : super.createFactory();
    }

    private static synchronized ConnectionFactory reference() throws Exception {
        if (reference == null) {
            var configuration =
                    new ConfigurationImpl()
                            .setSecurityEnabled(false)
                            .setJMXManagementEnabled(false)
                            .addAcceptorConfiguration("vm", "vm://0");
            ActiveMQServers.newActiveMQServer(configuration, false).start();
            reference =
                    new ActiveMQJMSConnectionFactory(
                            "vm://0?consumerWindowSize=0&blockOnAcknowledge=true&blockOnNonDurableSend=true&confirmationWindowSize=1048576");
        }
        return reference;
    }

    /**
     * Skips the rest of the test when running against Artemis. Call it before assertions for which
     * Artemis is known to behave differently.
     */
    static void referenceDiffers(String difference) {
        assumeFalse(IS_REFERENCE, "Artemis " + difference);
    }
}
