package io.waystation.ra.inbound;

import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.ra.config.ConnectionSettings;
import io.waystation.ra.outbound.PooledConnectionFactory;

import org.jspecify.annotations.Nullable;

import javax.resource.spi.ActivationSpec;
import javax.resource.spi.InvalidPropertyException;

/**
 * The activation properties of a message-driven bean; see {@code docs/tasks/jms.md}. All are
 * strings, so that {@link #validate} can report a bad value with the name of its property. The
 * server sets them before it uses the bean from several threads.
 */
public final class WaystationActivationSpec extends ConnectionSettings implements ActivationSpec {
    private static final long serialVersionUID = 1L;

    private @Nullable String connectionFactoryLookup;
    private @Nullable String destination;
    private @Nullable String destinationLookup;
    private @Nullable String destinationType;
    private @Nullable String useJNDI;
    private @Nullable String messageSelector;
    private @Nullable String acknowledgeMode;
    private @Nullable String subscriptionDurability;
    private @Nullable String subscriptionName;
    private @Nullable String clientId;
    private @Nullable String shareSubscriptions;
    private @Nullable String maxSession;

    /** Kept for recovery, whose threads cannot look up names in the bean's own namespace. */
    private volatile @Nullable WaystationConnectionFactory providerFactory;

    /** Checks the properties that need neither JNDI nor the broker. */
    @Override
    public void validate() throws InvalidPropertyException {
        ConsumerPlan.validate(this);
    }

    /** Returns the factory of the bean's connections, for delivery and for recovery. */
    public WaystationConnectionFactory providerFactory() throws InvalidPropertyException {
        WaystationConnectionFactory factory = providerFactory;
        if (factory == null) {
            factory =
                    connectionFactoryLookup == null
                            ? newProviderFactory()
                            : newProviderFactory(
                                    ConsumerPlan.lookUp(
                                                    "connectionFactoryLookup",
                                                    connectionFactoryLookup,
                                                    PooledConnectionFactory.class)
                                            .providerFactory());
            providerFactory = factory;
        }
        return factory;
    }

    public @Nullable String getConnectionFactoryLookup() {
        return connectionFactoryLookup;
    }

    public void setConnectionFactoryLookup(@Nullable String value) {
        connectionFactoryLookup = trimmed(value);
    }

    public @Nullable String getDestination() {
        return destination;
    }

    public void setDestination(@Nullable String value) {
        destination = trimmed(value);
    }

    public @Nullable String getDestinationLookup() {
        return destinationLookup;
    }

    public void setDestinationLookup(@Nullable String value) {
        destinationLookup = trimmed(value);
    }

    public @Nullable String getDestinationType() {
        return destinationType;
    }

    public void setDestinationType(@Nullable String value) {
        destinationType = trimmed(value);
    }

    public @Nullable String getUseJNDI() {
        return useJNDI;
    }

    public void setUseJNDI(@Nullable String value) {
        useJNDI = trimmed(value);
    }

    public @Nullable String getMessageSelector() {
        return messageSelector;
    }

    public void setMessageSelector(@Nullable String value) {
        messageSelector = trimmed(value);
    }

    public @Nullable String getAcknowledgeMode() {
        return acknowledgeMode;
    }

    public void setAcknowledgeMode(@Nullable String value) {
        acknowledgeMode = trimmed(value);
    }

    public @Nullable String getSubscriptionDurability() {
        return subscriptionDurability;
    }

    public void setSubscriptionDurability(@Nullable String value) {
        subscriptionDurability = trimmed(value);
    }

    public @Nullable String getSubscriptionName() {
        return subscriptionName;
    }

    public void setSubscriptionName(@Nullable String value) {
        subscriptionName = trimmed(value);
    }

    public @Nullable String getClientId() {
        return clientId;
    }

    public void setClientId(@Nullable String value) {
        clientId = trimmed(value);
    }

    public @Nullable String getShareSubscriptions() {
        return shareSubscriptions;
    }

    public void setShareSubscriptions(@Nullable String value) {
        shareSubscriptions = trimmed(value);
    }

    public @Nullable String getMaxSession() {
        return maxSession;
    }

    public void setMaxSession(@Nullable String value) {
        maxSession = trimmed(value);
    }

    // Other providers' names for the same properties.

    public void setClientID(@Nullable String value) {
        setClientId(value);
    }

    public void setUseJndi(@Nullable String value) {
        setUseJNDI(value);
    }

    public void setMaxSessions(@Nullable String value) {
        setMaxSession(value);
    }

    public void setMaxPoolDepth(@Nullable String value) {
        setMaxSession(value);
    }

    public void setSharedSubscription(@Nullable String value) {
        setShareSubscriptions(value);
    }
}
