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

    /** Returns whether the broker discards messages when it expires this resource. */
    boolean holdsMessages() {
        JmsAddress address = fields.find(JmsField.DESTINATION);
        return address != null
                && (address.isTemporary() || !(address.isQueue() || fields.is(JmsField.DURABLE)));
    }
}
