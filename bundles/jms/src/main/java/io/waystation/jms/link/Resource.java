package io.waystation.jms.link;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

/**
 * A broker-side resource (client ID, temporary destination or consumer) with the request that
 * recreates it after the connection expires.
 */
final class Resource {

    final Request creation;
    final JmsFields fields;

    Resource(Request creation, JmsFields fields) {
        this.creation = creation;
        this.fields = fields;
    }

    /**
     * Returns whether this resource is a temporary destination or a non-durable subscription. The
     * broker discards the messages of such a resource when it expires the connection.
     */
    boolean holdsMessages() {
        JmsAddress address = fields.find(JmsField.DESTINATION);
        return address != null
                && (address.isTemporary() || !(address.isQueue() || fields.is(JmsField.DURABLE)));
    }
}
