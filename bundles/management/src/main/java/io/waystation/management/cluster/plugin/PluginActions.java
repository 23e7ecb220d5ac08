package io.waystation.management.cluster.plugin;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.cluster.plugin.PluginExtensions.Offer;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Runs the actions of this node's plugins for one user. Thread-safe. */
public final class PluginActions {
    public static final Action RUN_PLUGIN_ACTION =
            Action.of("RUN_PLUGIN_ACTION", Role.OPERATOR).previewedBy(Role.OPERATOR);

    /** The result of running or previewing a plugin action, as text from the plugin. */
    public record Outcome(String result) {}

    private final ActionContext context;
    private final PluginExtensions extensions;

    public PluginActions(ActionContext context, PluginExtensions extensions) {
        this.context = context;
        this.extensions = extensions;
    }

    @Endpoint(
            route = "GET /plugin-actions",
            action = "SEE_PLUGINS",
            summary = "Lists the actions of this node's plugins, with their parameters and roles")
    public List<Offer> list() {
        return context.read(Plugins.SEE_PLUGINS, () -> List.copyOf(extensions.offers().keySet()));
    }

    @Endpoint(
            route = "POST /plugins/{plugin}/actions/{name}",
            action = "RUN_PLUGIN_ACTION",
            summary = "Runs or previews an action of a plugin")
    public Outcome run(
            String plugin,
            String name,
            @Default("") Map<String, String> arguments,
            @Default("false") boolean preview) {
        String target = plugin + "/" + name;
        var found =
                context.read(Plugins.SEE_PLUGINS, extensions::offers).entrySet().stream()
                        .filter(each ->
                                plugin.equals(each.getKey().plugin())
                                        && name.equals(each.getKey().name()))
                        .findFirst()
                        .orElseThrow(() -> ManagementException.notFound("plugin action", target));
        Offer offer = found.getKey();
        Action action = Action.of(RUN_PLUGIN_ACTION.name(), offer.role()).previewedBy(offer.role());
        Supplier<Outcome> work =
                () -> {
                    if (!arguments.keySet().equals(Set.copyOf(offer.parameters()))) {
                        throw Reason.INVALID
                                .because(
                                        "PLUGIN_ARGUMENTS",
                                        "The arguments must be {0}",
                                        offer.parameters())
                                .at("arguments");
                    }
                    return new Outcome(
                            extensions.invoke(
                                    found.getValue(),
                                    (_, service) ->
                                            preview
                                                    ? service.preview(arguments)
                                                    : service.run(arguments)));
                };
        return preview
                ? context.preview(action, work)
                : context.apply(action, new Change(target, "", arguments.toString()), work);
    }
}
