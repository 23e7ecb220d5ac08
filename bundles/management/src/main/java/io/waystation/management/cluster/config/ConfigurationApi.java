package io.waystation.management.cluster.config;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException.Reason;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/** The HTTP routes for the configuration document. */
public record ConfigurationApi(ClusterConfiguration configuration) {

    record NewRevision(long revision) {}

    @Endpoint(
            route = "GET /configuration/difference",
            action = "SEE_CONFIGURATION",
            summary = "Compares two revisions")
    List<ConfigurationRevision.Difference> difference(long from, long to) {
        return configuration.difference(from, to);
    }

    @Endpoint(
            route = "POST /configuration",
            action = "CHANGE_CONFIGURATION",
            summary = "Changes revision 'seen' and returns the new 'revision', or previews that")
    Object change(
            Map<String, String> changes,
            @Nullable Long seen,
            @Default("false") boolean preview,
            @Default("false") boolean acceptLoss) {
        if (changes.isEmpty()) {
            throw Reason.INVALID
                    .because("CHANGES_EMPTY", "The field \"changes\" must not be empty")
                    .at("changes");
        }
        return preview
                ? configuration.plan(changes)
                : new NewRevision(configuration.change(required(seen), changes, acceptLoss));
    }

    @Endpoint(
            route = "POST /configuration/roll-back",
            action = "CHANGE_CONFIGURATION",
            summary = "Restores revision 'to' and returns the new 'revision', or previews that")
    Object rollBack(
            long to,
            @Nullable Long seen,
            @Default("false") boolean preview,
            @Default("false") boolean acceptLoss) {
        return preview
                ? configuration.planRollBack(to)
                : new NewRevision(configuration.rollBack(required(seen), to, acceptLoss));
    }

    private static long required(@Nullable Long seen) {
        if (seen == null) {
            throw Reason.INVALID
                    .because("REVISION_REQUIRED", "The field \"seen\" is required")
                    .at("seen");
        }
        return seen;
    }
}
