package io.waystation.management.alert;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A destination for alarm notifications. Implementations are thread-safe and block until the
 * destination responds.
 */
public interface AlarmReceiver {

    /**
     * One factory per receiver type. Each creates a receiver from the current settings, or returns
     * empty if that type is not configured.
     */
    List<Function<KeyValues, Optional<AlarmReceiver>>> KINDS = List.of(WebHook::in, MailServer::in);

    /**
     * Sends a notification.
     *
     * @param facts the notification's fields; the field {@code text} is the human-readable summary
     * @throws ManagementException FAILED if the destination did not accept the notification
     */
    void send(Map<String, ?> facts);
}
