package io.waystation.jms.link;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

/** A client ID, temporary destination or consumer, and the request that creates it again. */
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
