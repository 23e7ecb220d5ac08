package io.waystation.jms.session;

import io.waystation.jms.error.JmsExceptions;
import io.waystation.jms.message.WaystationMessage;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.VendorSchedule;

import javax.jms.JMSException;
import javax.jms.MessageFormatException;

/** Applies a message's {@link VendorSchedule} to its send. Stateless. */
final class ScheduleProperties {
    private ScheduleProperties() {}

    /** Returns the options of a send, with the delay that the message's properties ask for. */
    static SendOptions apply(WaystationMessage message, SendOptions options) throws JMSException {
        if (VendorSchedule.findIn(message::getObjectProperty) == null) {
            return options;
        }
        VendorSchedule schedule = scheduleOf(message);
        SendOptions delayed =
                options.with(
                        options.getDeliveryMode(),
                        options.getPriority(),
                        schedule.extend(options.getTimeToLive()));
        delayed.setDeliveryDelay(
                Math.max(options.getDeliveryDelay(), schedule.delayMs(System.currentTimeMillis())));
        return delayed;
    }

    private static VendorSchedule scheduleOf(WaystationMessage message) throws JMSException {
        try {
            return new VendorSchedule(message::getObjectProperty);
        } catch (WireException e) {
            boolean isUnsupported = e.responseCode() == JmsError.UNSUPPORTED.code();
            throw JmsExceptions.linked(
                    new MessageFormatException(
                            e.getMessage(), isUnsupported ? "UNSUPPORTED" : null),
                    e);
        }
    }
}
