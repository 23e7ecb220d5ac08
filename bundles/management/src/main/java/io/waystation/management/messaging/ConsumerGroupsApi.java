package io.waystation.management.messaging;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException.Reason;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;

/** The HTTP routes for consumer groups. */
public record ConsumerGroupsApi(ConsumerGroups groups) {

    @Endpoint(route = "POST /groups", action = "CREATE_GROUP", summary = "Creates a consumer group")
    void create(
            String name,
            @Default("16") int retriesMax,
            @Default("false") boolean ordered,
            @Default("") String retryDelays) {
        groups.create(name, new DeliverySettings(retriesMax, ordered, retryDelays));
    }

    @Endpoint(
            route = "POST /groups/{name}",
            action = "CHANGE_GROUP",
            summary = "Changes a consumer group; omitted fields keep their values")
    void change(
            String name,
            @Nullable Integer retriesMax,
            @Nullable Boolean ordered,
            @Nullable String retryDelays) {
        groups.change(
                groups.get(name),
                own ->
                        new DeliverySettings(
                                Objects.requireNonNullElse(retriesMax, own.retriesMax()),
                                Objects.requireNonNullElse(ordered, own.ordered()),
                                Objects.requireNonNullElse(retryDelays, own.retryDelays())));
    }

    @Endpoint(
            route = "GET /groups/{name}/reset",
            action = "RESET_OFFSETS",
            summary = "Previews an offset reset")
    List<OffsetMove> previewReset(
            String name, String topic, ResetTarget.Kind to, @Nullable Long timeMs) {
        if ((to == ResetTarget.Kind.TIME) != (timeMs != null)) {
            throw Reason.INVALID
                    .because(
                            "RESET_TIME",
                            "The field \"timeMs\" must be given if and only if to=TIME")
                    .at("timeMs");
        }
        return groups.previewReset(name, topic, new ResetTarget(to, timeMs == null ? 0 : timeMs));
    }
}
