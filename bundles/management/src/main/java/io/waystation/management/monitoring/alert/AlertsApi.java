package io.waystation.management.monitoring.alert;

import io.waystation.management.Body;
import io.waystation.management.Endpoint;
import io.waystation.management.core.state.Setting;

import java.util.Map;

/** The HTTP routes for alarms and their settings. */
public record AlertsApi(ClusterSettings settings) {

    @Endpoint(
            route = "POST /settings",
            action = "CHANGE_SETTINGS",
            summary = "Changes console settings; an empty string restores the default")
    Map<Setting, String> change(@Body Map<Setting, String> changes) {
        settings.change(settings.read(), changes);
        return settings.read();
    }
}
