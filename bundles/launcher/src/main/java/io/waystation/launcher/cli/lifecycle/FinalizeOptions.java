package io.waystation.launcher.cli.lifecycle;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.cluster.UpgradeChoice;
import io.waystation.internal.file.Marker;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The answers to the choices that the finalization of an upgrade asks for. */
final class FinalizeOptions {
    @Option(
            names = "--choose",
            paramLabel = "KEY=VALUE",
            description =
                    "Answers a choice of the finalization, which --dry-run lists. Repeatable.")
    private Map<String, String> answers = new HashMap<>();

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    boolean isGiven() {
        return !answers.isEmpty();
    }

    JsonNode finalizeUpgrade(ApiClient client, List<String> ignoredNodes) {
        Map<String, Object> body = new HashMap<>();
        body.put("ignoreNodes", String.join(",", ignoredNodes));
        // A node of release 1.2.0 rejects this field.
        if (isGiven()) {
            body.put("choices", answers);
        }
        return client.post("/cluster/finalize-upgrade", body);
    }

    /** Returns a request for each choice without a valid answer, given {@code GET /cluster}. */
    List<String> unanswered(ApiClient client, JsonNode status) {
        List<UpgradeChoice> open =
                status.has("choices")
                        ? status.path("choices").valueStream().map(FinalizeOptions::parse).toList()
                        : predict(client);
        return open.stream()
                .filter(choice -> !choice.isAnsweredIn(answers))
                .map(choice -> choice.request().toString())
                .toList();
    }

    private static UpgradeChoice parse(JsonNode choice) {
        return new UpgradeChoice(
                choice.path("key").asText(),
                choice.path("values").valueStream().map(JsonNode::asText).toList(),
                Text.plain(choice.path("question").asText()));
    }

    /** Before the rolling restart, the node does not know the choices of the installed release. */
    private List<UpgradeChoice> predict(ApiClient client) {
        Map<String, String> settings = new HashMap<>();
        client.get("/dr/settings")
                .path("settings")
                .properties()
                .forEach(each -> settings.put(each.getKey(), each.getValue().asText()));
        List<UpgradeChoice> open =
                new ArrayList<>(SiteConfiguration.NONE.with(settings).upgradeChoices());
        for (JsonNode group : client.get("/broker-groups")) {
            if (group.path("strategy").asText().equals("sync")
                    && group.path("members").size() > 1
                    && group.path("minInSync").asInt() == 1) {
                open.add(UpgradeChoice.ofMinInSync(group.path("name").asText()));
            }
        }
        if (hasExposedNode(client) && !hasAccessControl(client)) {
            open.add(UpgradeChoice.ACCESS_CONTROL);
        }
        open.add(UpgradeChoice.ofGrpcNamespaces());
        return open;
    }

    private static boolean hasExposedNode(ApiClient client) {
        return client.get("/node-settings")
                .path("settings")
                .valueStream()
                .filter(each -> each.at("/declaration/key").asText().equals("bind.address"))
                .flatMap(each -> each.findValuesAsText("effective").stream())
                .anyMatch(address -> !address.isEmpty() && ClientAccess.isExposed(address));
    }

    /** Only an administrator may ask the node, but its operating-system user sees the marker. */
    private boolean hasAccessControl(ApiClient client) {
        try {
            return client.get("/access-control").path("on").asBoolean();
        } catch (ApiException _) {
            return Marker.ACCESS_CONTROL.isSet(GlobalOptions.of(spec).home().data());
        }
    }
}
