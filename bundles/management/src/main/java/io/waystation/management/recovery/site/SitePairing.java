package io.waystation.management.recovery.site;

import io.waystation.controller.DocumentType;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.site.SiteMessenger;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.recovery.site.SiteLedger.Entry;
import io.waystation.management.recovery.site.SiteOverview.State;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Pairs two running clusters as disaster-recovery sites: the primary creates a token, and the
 * mirror and the witness join with it. {@link SiteChanges#unpair} cancels a pairing. Thread-safe;
 * methods block.
 */
public final class SitePairing {
    public static final Action PAIR_SITES =
            Action.of("PAIR_SITES", Role.ADMINISTRATOR).previewedBy(Role.ADMINISTRATOR);

    private final ActionContext context;
    private final LocalSite local;
    private final Supplier<List<String>> knownGroups;

    /** The token to enter at the other site or the witness. It contains the link's private key. */
    public record CreatedPairing(String token) {}

    /** The result of applying a pairing token: this cluster's site name. */
    public record JoinedSite(String site) {}

    public SitePairing(ActionContext context, LocalSite local, BrokerGroups groups) {
        this.context = context;
        this.local = local;
        this.knownGroups = () -> groups.list().stream().map(BrokerGroup::name).toList();
    }

    /** Returns the broker groups that can be mirrored. */
    public List<String> groups() {
        return context.preview(PAIR_SITES, knownGroups);
    }

    /** Starts a pairing with the default mode. */
    public CreatedPairing pair(
            String site, String mirror, String mirrorNodes, String groups, String witness) {
        return pair(site, mirror, mirrorNodes, groups, witness, "", "");
    }

    /**
     * Makes this cluster the primary site. It only opens its link port until the mirror joins, and
     * uses the witness only once that has joined too. Repeating it replaces an unused token.
     *
     * @param mirrorNodes the link addresses of the mirror's nodes, separated by commas. Unless all
     *     are given, those that the mirror reports are used
     * @param groups the groups to mirror, separated by commas; empty for all
     * @param mode the value of {@code dr.mode}; if empty, it is sync with a witness and async
     *     without
     * @param mirrorLoss the value of {@code dr.mirrorLoss}; empty for the default
     */
    @Endpoint(
            route = "POST /dr/pair",
            action = "PAIR_SITES",
            summary =
                    "Configures this cluster as the primary site and returns the token for the"
                            + " mirror")
    public CreatedPairing pair(
            String site,
            String mirror,
            @Default("") String mirrorNodes,
            @Default("") String groups,
            @Default("") String witness,
            @Default("") String mode,
            @Default("") String mirrorLoss) {
        return context.apply(
                PAIR_SITES,
                new Change(
                        site,
                        "",
                        "mirror " + mirror + (mirrorNodes.isBlank() ? "" : " at " + mirrorNodes)),
                () -> {
                    requireNoMigration();
                    require(
                            !site.equals(SiteConfiguration.WITNESS_SITE)
                                    && !mirror.equals(SiteConfiguration.WITNESS_SITE),
                            Text.of("SITE_NAME_RESERVED", "The name 'witness' is reserved"));
                    require(
                            !site.isBlank() && !mirror.isBlank() && !site.equals(mirror),
                            Text.of("SITE_NAMES_EQUAL", "Give the two sites different names")
                                    .at("mirror"));
                    List<String> addresses = Addresses.split(Addresses.withPorts(mirrorNodes));
                    requireGroups(Addresses.split(groups));
                    require(local.isChangeable(), Rejection.SITE_FORMING.text());
                    Map<String, String> settings =
                            Map.of(
                                    SiteConfiguration.SITE, site,
                                    SiteConfiguration.PRIMARY, site,
                                    SiteConfiguration.GROUPS,
                                            String.join(",", Addresses.split(groups)),
                                    SiteConfiguration.MODE,
                                            mode.isBlank() && !witness.isBlank() ? "sync" : mode,
                                    SiteConfiguration.MIRROR_LOSS, mirrorLoss);
                    return invite(settings, mirror, addresses, Addresses.withPorts(witness));
                });
    }

    private void requireGroups(List<String> chosen) {
        List<String> known = chosen.isEmpty() ? chosen : knownGroups.get();
        require(
                known.containsAll(chosen),
                Text.of(
                        "PAIRING_GROUPS_DIFFER",
                        "The link needs the broker groups {0}, but this cluster has {1}",
                        chosen,
                        known));
    }

    private static SiteToken parse(String token) {
        return SiteToken.parse(token)
                .orElseThrow(() ->
                        Reason.INVALID
                                .because(
                                        "PAIRING_TOKEN_INVALID",
                                        "This is not a complete pairing token. Copy it again from"
                                                + " the primary site")
                                .at("token"));
    }

    /** The other site's name servers would give clients routes without RocketMQ's queues. */
    private void requireNoMigration() {
        require(
                !local.shared().view().stored().values().containsKey(DocumentType.MIGRATION.key()),
                Text.of(
                        "MIGRATION_NO_PAIRING",
                        "Sites cannot be paired during a migration from RocketMQ. Finish or cancel"
                                + " it first"));
    }

    private CreatedPairing invite(
            Map<String, String> settings, String mirror, List<String> mirrorNodes, String witness) {
        SiteMessenger unusedPlugin = local.messenger();
        SiteReport own = local.report(local.refresh());
        require(own.lagging().isEmpty(), Rejection.PAIRING_NODES_UNREACHABLE.text(own.lagging()));
        String site = Objects.requireNonNull(settings.get(SiteConfiguration.SITE));
        SiteKeys keys = SiteKeys.of(local.newKey());
        // Check the names and addresses now, although they are stored only when the mirror joins.
        String nodes =
                Addresses.ofSite(site, List.copyOf(own.nodes().values()))
                        + ","
                        + Addresses.ofSite(
                                mirror,
                                mirrorNodes.isEmpty() ? List.of("mirror.invalid:1") : mirrorNodes);
        var unusedValid =
                LocalSite.translate(() ->
                        SiteConfiguration.NONE
                                .withKeys(keys)
                                .with(settings)
                                .with(SiteConfiguration.SITE, mirror)
                                .with(
                                        Map.of(
                                                SiteConfiguration.NODES,
                                                nodes,
                                                SiteConfiguration.WITNESS,
                                                witness))
                                .validated());
        return token(
                local.update(current -> {
                    require(
                            current.site().isEmpty() || current.site().equals(site),
                            Rejection.SITE_NAME_FIXED.text(current.site()));
                    require(
                            current.state() != State.PAIRED,
                            Text.of(
                                    "ALREADY_PAIRED",
                                    "This site is already paired with site {0}. Change it"
                                            + " with 'waystation dr set', or run 'waystation dr"
                                            + " unpair' first",
                                    current.otherSite()));
                    boolean hadName =
                            current.invitation()
                                    .map(SiteLedger.Invitation::hadName)
                                    .orElse(!current.site().isEmpty());
                    SiteLedger next =
                            new SiteLedger(
                                            current.configuration()
                                                    .unpaired()
                                                    .with(settings)
                                                    .withKeys(keys)
                                                    .withPairingId(UUID.randomUUID().toString()))
                                    .with(
                                            Entry.INVITATION,
                                            new SiteLedger.Invitation(
                                                    mirror, mirrorNodes, hadName));
                    return witness.isEmpty()
                            ? next
                            : next.adopt(
                                    SiteChange.NONE.propose(
                                            site,
                                            SiteChange.Kind.SETTINGS,
                                            Map.of(SiteConfiguration.WITNESS, witness)));
                }));
    }

    /**
     * Returns another token. Until the mirror has joined, it has a new key, and the earlier token
     * stops working. Afterwards it is for the witness only, for example one that has lost its disk.
     */
    @Endpoint(
            route = "POST /dr/token",
            action = "PAIR_SITES",
            summary = "Replaces an unused pairing token, or returns a token for the witness")
    public CreatedPairing reissue() {
        return context.apply(
                PAIR_SITES,
                new Change("token", "", "reissued"),
                () -> {
                    SiteLedger ledger = local.refresh();
                    if (ledger.state() == State.PAIRING) {
                        SiteKeys keys = SiteKeys.of(local.newKey());
                        ledger =
                                local.update(site ->
                                        site.state() == State.PAIRING
                                                ? new SiteLedger(
                                                        site.configuration().withKeys(keys))
                                                : site);
                    }
                    require(
                            ledger.state() == State.PAIRING
                                    || ledger.change()
                                            .newWitness()
                                            .or(ledger.configuration()::witness)
                                            .isPresent(),
                            Text.of(
                                    "PAIRING_TOKEN_UNNEEDED",
                                    "No mirror or witness needs a token. Start with 'waystation dr"
                                            + " pair' or 'waystation dr set witness=HOST'"));
                    return token(ledger);
                });
    }

    private CreatedPairing token(SiteLedger ledger) {
        return new CreatedPairing(SiteToken.of(local, ledger).encode());
    }

    /** Previews {@link #join}. */
    @Endpoint(
            route = "POST /dr/join/preview",
            action = "PAIR_SITES",
            summary = "Previews what a pairing token does to this cluster")
    public SitePlan previewJoin(String token, @Default("false") boolean asWitness) {
        return context.preview(
                PAIR_SITES,
                () -> {
                    if (!asWitness) {
                        requireNoMigration();
                    }
                    return new SiteJoin(local, parse(token), asWitness).plan();
                });
    }

    /** Makes this cluster the mirror site, or this node the witness. It can be repeated. */
    @Endpoint(
            route = "POST /dr/join",
            action = "PAIR_SITES",
            summary = "Configures this cluster as the mirror site or the witness")
    public JoinedSite join(String token, @Default("false") boolean asWitness) {
        return context.apply(
                PAIR_SITES,
                new Change(asWitness ? SiteConfiguration.WITNESS_SITE : "mirror", "", ""),
                () -> {
                    if (!asWitness) {
                        requireNoMigration();
                    }
                    SiteJoin join = new SiteJoin(local, parse(token), asWitness);
                    join.run();
                    return new JoinedSite(join.site());
                });
    }

    /** Returns how far the pairing has come, as observed now. */
    @Endpoint(
            route = "GET /dr/progress",
            action = "SEE_SITES",
            summary = "Returns the steps of the pairing, up to mirroring")
    public PairingProgress progress() {
        return context.read(Sites.SEE_SITES, new PairingObserver(local)::progress);
    }

    private static void require(boolean condition, Text message) {
        if (!condition) {
            throw new ManagementException(Reason.INVALID, message);
        }
    }
}
