package io.waystation.webapp.api;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.config.ClusterConfiguration;

import java.util.Map;

/** What the HTTP API does with the configuration document. */
final class ConfigurationApi {

    private ConfigurationApi() {}

    static Object get(ClusterConfiguration configuration, String what) {
        if (!what.equals("history")) {
            throw unknown();
        }
        return configuration.history();
    }

    /**
     * @param what empty: a change
     */
    static Object post(ClusterConfiguration configuration, String what, JsonBody body) {
        body.allowOnly("changes", "preview", "seen", "to");
        boolean isPreview = body.flag("preview", false);
        return switch (what) {
            case "" -> {
                Map<String, String> changes = changes(body.object("changes"));
                yield isPreview
                        ? configuration.plan(changes)
                        : made(configuration.change(body.longValue("seen"), changes));
            }
            case "roll-back" -> {
                long to = body.longValue("to");
                yield isPreview
                        ? configuration.planRollBack(to)
                        : made(configuration.rollBack(body.longValue("seen"), to));
            }
            default -> throw unknown();
        };
    }

    private static Map<String, Long> made(long revision) {
        return Map.of("revision", revision);
    }

    private static Map<String, String> changes(JsonBody object) {
        Map<String, String> changes = object.texts();
        if (changes.isEmpty()) {
            throw new ManagementException(Reason.INVALID, "there is nothing in 'changes'");
        }
        return changes;
    }

    private static ManagementException unknown() {
        return new ManagementException(Reason.NOT_FOUND, "the API has no such path");
    }
}
