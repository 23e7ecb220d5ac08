package io.waystation.management.core.connect;

import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import java.util.Map;
import java.util.Set;

/** The properties with which a stored message is sent again. Stateless. */
public final class CopyProperties {
    private static final Set<String> DEFERRING_PROPERTIES =
            Set.of(
                    PropertyName.DELAY,
                    PropertyName.TIMER_DELAY_SEC,
                    PropertyName.TIMER_DELAY_MS,
                    PropertyName.TIMER_DELIVER_MS,
                    PropertyName.TIMER_OUT_MS,
                    PropertyName.TRANSACTION_PREPARED);

    /** The room that a note of a copy's origin needs, with the properties of a later retry. */
    public static final int ORIGIN_ROOM_BYTES = 1_024;

    private CopyProperties() {}

    /** Returns how many more bytes of properties a message could have. */
    public static int room(StoredMessage message) {
        return Short.MAX_VALUE - message.propertiesBytes().remaining();
    }

    /** Returns a new map of a message's properties, without those that would defer the copy. */
    public static Map<String, String> of(StoredMessage message) {
        Map<String, String> properties = MessageProperties.toMap(message.propertiesBytes());
        properties.keySet().removeAll(DEFERRING_PROPERTIES);
        return properties;
    }
}
