package io.waystation.broker.jms.session;

import io.waystation.broker.group.alarm.IgnoredProperties;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.message.Deduplication;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/** Reports the properties of a JMS message that ActiveMQ or Artemis would act on. */
record VendorProperties(IgnoredProperties advice) {

    void check(ClientConnection sender, Destination destination, JmsFields envelope) {
        Map<String, @Nullable Object> properties = envelope.find(JmsField.PROPERTIES);
        if (properties == null) {
            return;
        }
        properties.forEach((name, value) -> {
            if (isIgnored(name, value, destination, envelope)) {
                advice.report(
                        name, () -> sender.describe() + " sends to the " + destination.address());
            }
        });
    }

    private static boolean isIgnored(
            String name, @Nullable Object value, Destination destination, JmsFields envelope) {
        return switch (name) {
            case "_AMQ_LVQ_NAME", "_AMQ_GROUP_ID", "AMQ_SCHEDULER_ACTION" -> true;
            case "AMQ_SCHEDULED_CRON", "AMQ_SCHEDULED_PERIOD", "AMQ_SCHEDULED_REPEAT" ->
                    isSet(value);
            // A client from 2.0.0 on has turned these into a delivery time.
            case "AMQ_SCHEDULED_DELAY", "_AMQ_SCHED_DELIVERY", "_AMQ_SCHED_DELAY" ->
                    isSet(value) && envelope.get(JmsField.DELIVERY_TIME, 0L) == 0;
            case "JMSXGroupSeq" -> String.valueOf(value).startsWith("-");
            case Deduplication.KEY, Deduplication.ARTEMIS_KEY ->
                    destination.settings().duplicateWindowMs() == 0;
            default -> false;
        };
    }

    private static boolean isSet(@Nullable Object value) {
        return value != null && !value.toString().isEmpty() && !value.toString().equals("0");
    }
}
