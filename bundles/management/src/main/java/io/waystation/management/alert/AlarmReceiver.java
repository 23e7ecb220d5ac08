package io.waystation.management.alert;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Somebody who is told of alarms. Any thread; waits for the answer. */
public interface AlarmReceiver {

    /** All kinds, each as it is set now; empty while it is not. */
    List<Function<KeyValues, Optional<AlarmReceiver>>> KINDS = List.of(WebHook::in, MailServer::in);

    /**
     * @param facts of which {@code text} is for people
     * @throws ManagementException FAILED when it was not taken
     */
    void tell(Map<String, ?> facts);
}
