package io.waystation.migration;

import io.waystation.internal.site.SiteConfigurations;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.security.acl.ClientUsers;
import io.waystation.migration.assess.Assessment;
import io.waystation.migration.assess.GroupRename;
import io.waystation.migration.assess.SettingsComparison;
import io.waystation.migration.assess.Start;
import io.waystation.migration.finish.End;
import io.waystation.migration.finish.Ending;
import io.waystation.migration.move.Move;
import io.waystation.migration.move.MovePlan;
import io.waystation.migration.remote.Brokers;
import io.waystation.migration.remote.Link;
import io.waystation.migration.remote.Links;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.MigrationStore;
import io.waystation.migration.state.Side;
import io.waystation.migration.state.Source;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Runs a migration from RocketMQ on behalf of one operator. Methods block. A change throws INVALID
 * with the obstacles that its preview lists. Thread-safe.
 */
public final class Migrations {
    public static final Action SEE_MIGRATION = Action.of("SEE_MIGRATION", Role.VIEWER);

    // An assessment connects to an address of the user's choice, so it needs the same role.
    public static final Action START_MIGRATION =
            Action.of("START_MIGRATION", Role.ADMINISTRATOR)
                    .previewedBy(Role.ADMINISTRATOR)
                    .allowedForLocalUser();
    public static final Action RENAME_BROKER_GROUP =
            Action.of("RENAME_BROKER_GROUP", Role.ADMINISTRATOR).allowedForLocalUser();
    public static final Action MIGRATE_TOPICS =
            Action.of("MIGRATE_TOPICS", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action END_MIGRATION =
            Action.of("END_MIGRATION", Role.ADMINISTRATOR)
                    .previewedBy(Role.VIEWER)
                    .allowedForLocalUser();

    private final ActionContext context;
    private final MigrationStore store;
    private final Links links;
    private final Cluster cluster;
    private final ClientUsers users;
    private final GroupRename rename;
    private final SettingsComparison settings;
    private final SiteConfigurations sites;
    private final InstantSource clock;
    private final LocalNode self;

    public Migrations(
            ActionContext context,
            MigrationStore store,
            Links links,
            Cluster cluster,
            ClientUsers users,
            GroupRename rename,
            SettingsComparison settings,
            SiteConfigurations sites,
            InstantSource clock,
            LocalNode self) {
        this.self = self;
        this.context = context;
        this.store = store;
        this.links = links;
        this.cluster = cluster;
        this.users = users;
        this.rename = rename;
        this.settings = settings;
        this.sites = sites;
        this.clock = clock;
    }

    @Endpoint(
            route = "GET /migration",
            action = "SEE_MIGRATION",
            summary = "Returns the topics and clients of the migration from RocketMQ")
    public MigrationStatus status() {
        return context.read(
                SEE_MIGRATION,
                () ->
                        store.latest()
                                .map(migration ->
                                        MigrationStatus.observe(
                                                migration, links, cluster.nameServers()))
                                .orElseGet(() -> MigrationStatus.idle(cluster.nameServers())));
    }

    /** Returns the stored connection settings, without the secret key. */
    public Optional<Source> source() {
        return context.preview(
                START_MIGRATION,
                () ->
                        store.latest()
                                .map(Migration::source)
                                .map(stored ->
                                        new Source(
                                                stored.nameServers(),
                                                stored.accessKey(),
                                                "",
                                                stored.tls(),
                                                stored.authorities(),
                                                stored.routeRefreshSeconds())));
    }

    /** Previews a start. */
    public Assessment assess(Start.Request request) {
        return context.preview(START_MIGRATION, () -> connect(request, Start::preview));
    }

    public Assessment start(Start.Request request) {
        return context.apply(
                START_MIGRATION,
                new Change(request.source().toString(), "", request.toString()),
                () ->
                        connect(
                                request,
                                start ->
                                        start.run(
                                                cluster.admin(),
                                                Optional.of(users).filter(_ -> mayAddUsers()))));
    }

    /** The node's local user may start a migration, but not create client users. */
    private boolean mayAddUsers() {
        try {
            context.require(ClientUsers.ADD_CLIENT_USERS);
            return true;
        } catch (ManagementException denied) {
            return false;
        }
    }

    private Assessment connect(Start.Request request, Function<Start, Assessment> work) {
        requireOneSite();
        if (self.isStandalone() && Source.addresses(cluster.nameServers()).size() > 1) {
            throw Reason.INVALID.because(
                    "MIGRATION_NO_CONTROLLER",
                    "These nodes share only their name servers, and could not share a migration."
                            + " Set cluster.nodes first");
        }
        try (Link link = links.open(request.source().checked())) {
            Survey survey =
                    new Survey(Brokers.find(Side.ROCKETMQ, link, List.of()), links.waystation());
            return work.apply(new Start(store, request, survey, settings));
        }
    }

    private void requireOneSite() {
        if (sites.current().isPaired()) {
            throw Reason.INVALID.because(
                    "MIGRATION_TWO_SITES",
                    "A migration needs a single site, because the other site's name servers would"
                        + " not serve RocketMQ's routes. Unpair the sites, and pair them after the"
                        + " migration");
        }
    }

    /** Renames an empty broker group. Returns whether this node must restart for it. */
    public boolean rename(String group, String name) {
        return context.apply(
                RENAME_BROKER_GROUP,
                new Change(group, group, name),
                () -> {
                    requireOneSite();
                    return rename.run(group, name);
                });
    }

    public MovePlan previewMove(Move.Request request) {
        return context.preview(
                MIGRATE_TOPICS,
                () -> new Move(store, links, request, settings, clock.millis()).preview());
    }

    /** Begins a switch or rollback, which continues in the background. */
    public MovePlan move(Move.Request request) {
        return context.apply(
                MIGRATE_TOPICS,
                new Change(
                        request.pattern(),
                        "",
                        "%s ordered=%s force=%s"
                                .formatted(
                                        request.target().product(),
                                        request.ordered(),
                                        request.force())),
                () -> new Move(store, links, request, settings, clock.millis()).begin());
    }

    public Ending previewEnd(End.Request request) {
        return context.preview(
                END_MIGRATION, () -> new End(store, links, request, clock).preview());
    }

    /**
     * Finishes the migration at Waystation, or cancels it at RocketMQ. Repeat it until it has
     * {@link Ending#ended}.
     */
    public Ending end(End.Request request) {
        return context.apply(
                END_MIGRATION,
                new Change(
                        request.kept() == Side.WAYSTATION ? "finish" : "cancel",
                        "",
                        "force="
                                + request.force()
                                + (request.waivers().isEmpty()
                                        ? ""
                                        : " waive=" + String.join(",", request.waivers()))),
                () -> new End(store, links, request, clock).run(cluster.admin()));
    }
}
