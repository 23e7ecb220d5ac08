package io.waystation.management.messaging.jms;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.wire.jms.DeadLetterProperties;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.jms.JmsSetting;

import java.util.Locale;
import java.util.function.Supplier;

/** The queue that has a destination's dead letters, and the selector that finds them there. */
record DeadLetterSource(String queue, String selector) {

    static DeadLetterSource of(JmsManagement destinations, DestinationKind kind, String origin) {
        String queue =
                destinations.settings(kind, origin).stream()
                        .filter(each -> each.setting().equals(JmsSetting.DEAD_LETTER_QUEUE.key()))
                        .map(each -> each.value().replace(JmsSetting.NAME_PLACEHOLDER, origin))
                        .findFirst()
                        .orElse(JmsProtocol.DEAD_LETTER_QUEUE);
        String selector =
                "%s = '%s' AND %s = '%s'"
                        .formatted(
                                DeadLetterProperties.ORIGIN,
                                origin.replace("'", "''"),
                                DeadLetterProperties.ORIGIN_KIND,
                                kind.name().toLowerCase(Locale.ROOT));
        return new DeadLetterSource(queue, selector);
    }

    /** Runs a request to the queue, which is created with its first dead letter. */
    <T> T ifCreated(Supplier<T> request, T otherwise) {
        try {
            return request.get();
        } catch (ManagementException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return otherwise;
        }
    }
}
