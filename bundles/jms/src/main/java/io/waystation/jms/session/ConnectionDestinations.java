package io.waystation.jms.session;

import io.waystation.jms.destination.Destinations;
import io.waystation.jms.destination.TemporaryDestination;
import io.waystation.jms.link.BrokerLink;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import javax.jms.Destination;
import javax.jms.IllegalStateException;
import javax.jms.InvalidDestinationException;
import javax.jms.JMSException;

/** Creates, verifies and deletes destinations for one connection. Thread-safe. */
final class ConnectionDestinations implements TemporaryDestination.Deleter {

    private static final int VERIFIED_MAX = 10_000;

    private final BrokerLink link;
    private final String ownPrefix;
    private final Set<JmsAddress> verified = ConcurrentHashMap.newKeySet();

    ConnectionDestinations(BrokerLink link) {
        this.link = link;
        ownPrefix = Destinations.TEMPORARY_PREFIX + link.id() + ':';
    }

    Destination resolve(JmsAddress address) {
        return Destinations.of(address, this);
    }

    Destination createTemporary(JmsAddress.Kind kind) throws JMSException {
        JmsAddress address = new JmsAddress(kind, ownPrefix + link.nextNumber());
        link.createResource(address, JmsOperation.CREATE_DESTINATION, request(address));
        return resolve(address);
    }

    /**
     * Validates a destination, so that an invalid one is reported before a message is sent. The
     * broker validates it again when it stores a message.
     */
    void verify(JmsAddress address) throws JMSException {
        if (address.isTemporary()) {
            if (isOwn(address) && !link.hasResource(address)) {
                throw new InvalidDestinationException("The " + address + " was deleted");
            }
        } else if (!verified.contains(address)) {
            link.call(JmsOperation.CREATE_DESTINATION, request(address));
            if (verified.size() >= VERIFIED_MAX) {
                verified.clear();
            }
            verified.add(address);
        }
    }

    @Override
    public void delete(JmsAddress address) throws JMSException {
        if (!isOwn(address)) {
            throw new IllegalStateException(
                    "Only the connection that created the " + address + " can delete it");
        }
        link.submit(JmsOperation.DELETE_DESTINATION, request(address)).awaitCleanup();
        link.forgetResource(address);
    }

    private boolean isOwn(JmsAddress address) {
        return address.name().startsWith(ownPrefix);
    }

    private static JmsFields request(JmsAddress address) {
        return new JmsFields().with(JmsField.DESTINATION, address);
    }
}
