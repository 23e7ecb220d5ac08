package io.waystation.bridge.activemq;

import io.waystation.bridge.vendor.ImportedRoutes;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.cluster.plugin.rollout.OptionalPlugins;
import io.waystation.management.cluster.plugin.rollout.OptionalPlugins.OptionalPluginStatus;
import io.waystation.management.messaging.definitions.DefinitionChange;
import io.waystation.management.messaging.definitions.DefinitionChange.Effect;
import io.waystation.management.messaging.definitions.Definitions;
import io.waystation.management.messaging.jms.JmsMessageRoutes;
import io.waystation.management.messaging.jms.RouteAccess;
import io.waystation.management.security.acl.AccessControl;
import io.waystation.management.security.acl.ClientUser;
import io.waystation.management.security.acl.ClientUsers;
import io.waystation.management.security.acl.NewClientUser;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.AddressPattern;
import io.waystation.wire.jms.MessageRoute;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Imports ActiveMQ's configuration for one operator. Each change goes through the feature of its
 * object, with that feature's role check and audit record. Thread-safe; its methods block.
 */
public final class ActiveMqImports {
    /** A preview shows which client users exist, so it needs the same role as the import. */
    public static final Action IMPORT_ACTIVEMQ =
            Action.of("IMPORT_ACTIVEMQ", Role.ADMINISTRATOR).previewedBy(Role.ADMINISTRATOR);

    /** The total size of the files of one import. */
    public static final int BYTES_MAX = 2 << 20;

    /** The number of files of one import. */
    public static final int FILES_MAX = 50;

    private final ActionContext context;
    private final Definitions definitions;
    private final ClientUsers users;
    private final JmsMessageRoutes routes;
    private final OptionalPlugins plugins;

    public ActiveMqImports(
            ActionContext context,
            Definitions definitions,
            ClientUsers users,
            JmsMessageRoutes routes,
            OptionalPlugins plugins) {
        this.routes = routes;
        this.context = context;
        this.definitions = definitions;
        this.users = users;
        this.plugins = plugins;
    }

    /**
     * Assesses the files and then, unless {@code preview} is set, imports them. It can be repeated.
     *
     * @param files the content of each file in Base64, by its name without a directory
     * @param force whether to accept that clients gain access which ActiveMQ denies
     */
    @Endpoint(
            route = "POST /activemq/import",
            action = "IMPORT_ACTIVEMQ",
            summary =
                    "Imports activemq.xml and its files, given in Base64 by name, or only assesses"
                            + " them")
    public Assessment run(
            Map<String, String> files,
            @Default("false") boolean preview,
            @Default("false") boolean force) {
        return preview
                ? context.preview(IMPORT_ACTIVEMQ, () -> assess(files, false, force))
                : context.apply(
                        IMPORT_ACTIVEMQ,
                        new Change(files.size() + " files", "", force ? "forced" : ""),
                        () -> assess(files, true, force));
    }

    private Assessment assess(Map<String, String> files, boolean applies, boolean force) {
        List<ClientUser> existing = users.list();
        Installation source = Installation.read(decode(files), existing, routes::check);
        byte[] file = source.definitions().getBytes(StandardCharsets.UTF_8);
        List<DefinitionChange> changes = definitions.apply(file, true);
        List<Text> notes = describe(changes);
        List<String> outdated = outdatedBy(source.routes());
        if (!outdated.isEmpty()) {
            notes.add(
                    Text.of(
                            "ACTIVEMQ_OUTDATED",
                            "The import replaces these routes of an earlier import: {0}",
                            String.join(", ", outdated)));
        }
        List<Text> risks = new ArrayList<>(source.risks());
        Set<String> gainers = gainers(source, changes, existing);
        if (!gainers.isEmpty()) {
            risks.add(
                    Text.of(
                            "ACTIVEMQ_ROUTE_ACCESS",
                            "The routes give these existing client users access to further"
                                    + " destinations: {0}",
                            String.join(", ", gainers)));
        }
        AccessControl control = users.accessControl();
        boolean needsControl = source.isRestricted() && !control.on();
        boolean turnsOn = needsControl && !control.chosen() && !source.users().isEmpty();
        if (turnsOn) {
            notes.add(
                    Text.of(
                            "ACTIVEMQ_ACCESS_CONTROL",
                            "The import turns access control on, so every client needs a user"));
        } else if (needsControl && !control.closed()) {
            risks.add(
                    Text.of(
                            "ACTIVEMQ_ACCESS_OPEN",
                            "ActiveMQ restricts access, but this cluster admits everybody until you"
                                    + " turn access control on"));
        }
        Set<String> missing = new LinkedHashSet<>(source.plugins());
        plugins.list().stream()
                .filter(OptionalPluginStatus::installed)
                .map(OptionalPluginStatus::name)
                .forEach(missing::remove);
        if (!missing.isEmpty()) {
            notes.add(
                    Text.of(
                            "ACTIVEMQ_PLUGINS",
                            "The import installs {0}",
                            String.join(", ", missing)));
        }
        List<Text> obstacles = force ? List.of() : risks;
        if (applies) {
            ManagementException.requireNone(obstacles);
            // The users come first, or the definitions would create them with unknown keys.
            addUsers(source.users(), existing);
            List<DefinitionChange> _ = definitions.apply(file, false);
            outdated.forEach(routes::delete);
            if (turnsOn) {
                users.switchAccessControl(true);
            }
            // The ports open last, when the permissions are in force.
            missing.forEach(plugins::install);
        }
        return new Assessment(source.items(), notes, obstacles, source.definitions());
    }

    /** Returns the names of the routes that an earlier import has saved for the same sources. */
    private List<String> outdatedBy(List<MessageRoute> imported) {
        Set<AddressPattern> sources =
                imported.stream().map(MessageRoute::from).collect(Collectors.toSet());
        return routes.saved().stream()
                .filter(each -> sources.contains(each.from()) && !imported.contains(each))
                .filter(ImportedRoutes::isUnchanged)
                .map(MessageRoute::name)
                .toList();
    }

    /** Returns the users who do not come from ActiveMQ, but gain access through its routes. */
    private Set<String> gainers(
            Installation source, List<DefinitionChange> changes, List<ClientUser> existing) {
        Set<String> others = new HashSet<>();
        existing.forEach(user -> others.add(user.accessKey()));
        source.users().forEach(imported -> others.remove(imported.user().accessKey()));
        Set<String> changed =
                changes.stream().map(DefinitionChange::name).collect(Collectors.toSet());
        Set<String> gainers = new TreeSet<>();
        List<MessageRoute> saved = routes.saved();
        for (MessageRoute each : source.routes()) {
            if (changed.contains(each.name())) {
                RouteAccess access = routes.access(each, saved);
                gainers.addAll(access.sendToTargets());
                gainers.addAll(access.readSource());
            }
        }
        gainers.retainAll(others);
        return gainers;
    }

    private void addUsers(List<NewClientUser> imported, List<ClientUser> existing) {
        Set<ClientUser> present = Set.copyOf(existing);
        imported.stream()
                .filter(each -> !present.contains(each.user()))
                .gather(Gatherers.windowFixed(ClientUsers.BATCH_MAX))
                .forEach(users::addAll);
    }

    private static List<Text> describe(List<DefinitionChange> changes) {
        List<Text> notes = new ArrayList<>();
        notes.add(
                Text.of(
                        "ACTIVEMQ_CREATED",
                        "New objects: {0}",
                        changes.stream().filter(each -> each.effect() == Effect.CREATE).count()));
        for (DefinitionChange change : changes) {
            if (change.effect() == Effect.CHANGE) {
                notes.add(
                        Text.of(
                                "ACTIVEMQ_CHANGED",
                                "The import changes the existing {0} to {1}",
                                change.name(),
                                change.after()));
            }
        }
        return notes;
    }

    private static Map<String, byte[]> decode(Map<String, String> files) {
        Map<String, byte[]> decoded = new LinkedHashMap<>();
        try {
            files.forEach((name, text) -> decoded.put(name, Base64.getDecoder().decode(text)));
        } catch (IllegalArgumentException e) {
            throw Reason.INVALID
                    .because("ACTIVEMQ_BASE64", "The content of each file must be in Base64")
                    .causedBy(e);
        }
        if (decoded.isEmpty()
                || decoded.size() > FILES_MAX
                || decoded.values().stream().mapToLong(file -> file.length).sum() > BYTES_MAX) {
            throw Reason.INVALID.because(
                    "ACTIVEMQ_FILES",
                    "An import takes 1 to {0} files with 2 MiB in all",
                    FILES_MAX);
        }
        return decoded;
    }
}
