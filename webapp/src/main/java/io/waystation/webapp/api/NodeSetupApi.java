package io.waystation.webapp.api;

import io.waystation.management.setup.NodeChoice;
import io.waystation.management.setup.NodeSetup;

import java.util.Map;

/** The setup wizard's steps, for scripts. Stateless. */
public final class NodeSetupApi {
    private NodeSetupApi() {}

    /** Returns the node's set-up, and the reason if the last one was rolled back. */
    public static Map<String, Object> get(NodeSetup setup) {
        NodeChoice now = setup.now();
        return Map.of(
                "name",
                now.name(),
                "zone",
                now.zone(),
                "address",
                now.address(),
                "strategy",
                now.strategy(),
                "standalone",
                setup.isAlone(),
                "failure",
                setup.refusal());
    }

    /** Previews or writes the settings, and returns those that change. */
    public static Map<String, String> post(NodeSetup setup, JsonBody body) {
        body.allowOnly("name", "zone", "address", "strategy", "invitation", "preview");
        NodeChoice now = setup.now();
        NodeChoice wanted =
                new NodeChoice(
                        body.text("name", now.name()),
                        body.text("zone", now.zone()),
                        body.text("address", now.address()),
                        body.text("strategy", now.strategy()),
                        body.text("invitation"));
        Map<String, String> changes = setup.preview(wanted);
        if (!body.flag("preview", false)) {
            setup.apply(wanted);
        }
        return changes;
    }
}
