package io.waystation.webapp.api;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.upgrade.Upgrade;
import io.waystation.management.upgrade.Upgrades;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Stream;

/** The routes {@code GET /cluster} and {@code POST /cluster/finalize-upgrade}. */
public final class UpgradeApi {

    static final String IGNORE_NODES = "ignoreNodes";

    private UpgradeApi() {}

    /**
     * @param ignoredNodes comma-separated node ids
     */
    static Upgrade get(Upgrades upgrades, @Nullable String ignoredNodes) {
        return upgrades.status(ignoredNodes == null ? List.of() : split(ignoredNodes));
    }

    static Upgrade post(Upgrades upgrades, String action, JsonBody body) {
        if (!action.equals("finalize-upgrade")) {
            throw new ManagementException(Reason.NOT_FOUND, "the API has no such path");
        }
        // The action is irreversible, so a field such as "dryRun" must not be skipped.
        body.allowOnly(IGNORE_NODES);
        return upgrades.finalizeUpgrade(split(body.text(IGNORE_NODES)));
    }

    public static List<String> split(String nodes) {
        return nodes.isBlank()
                ? List.of()
                : Stream.of(nodes.split(",", -1)).map(String::strip).toList();
    }
}
