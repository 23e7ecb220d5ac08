package io.waystation.management.recovery.site;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteMessenger;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.recovery.site.SiteLedger.Entry;
import io.waystation.management.recovery.site.SiteOverview.State;
import io.waystation.management.recovery.site.SitePlan.Kind;
import io.waystation.management.recovery.site.SitePlan.Step;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Makes this cluster the mirror, or this node the witness, that a token asks for. Blocks. */
record SiteJoin(LocalSite local, SiteToken token, boolean asWitness) {
    String site() {
        return asWitness ? SiteConfiguration.WITNESS_SITE : token.mirror();
    }

    /** Returns the effects of joining, or only the obstacle if there is one. */
    SitePlan plan() {
        SiteLedger ledger = local.refresh();
        SiteReport own = local.report(ledger);
        Optional<Text> obstacle = obstacle(ledger, own).or(() -> refusal(ledger));
        if (obstacle.isPresent()) {
            return new SitePlan(List.of(), List.of(obstacle.get()));
        }
        return new SitePlan(
                asWitness ? List.of(Kind.BECOME_WITNESS.with(token.witness())) : mirrorSteps(own),
                List.of());
    }

    /** Asks the site that created the token whether it still accepts it. */
    private Optional<Text> refusal(SiteLedger ledger) {
        if (hasJoined(ledger)) {
            return Optional.empty();
        }
        try {
            SiteReport _ = present(SiteMessage.Kind.CHECK_TOKEN, blank(ledger));
            return Optional.empty();
        } catch (ManagementException e) {
            // The sites connect to the witness, so it may join although it cannot reach them.
            return asWitness && !SiteExchange.isKeyMismatch(e)
                    ? Optional.empty()
                    : Optional.of(e.text());
        }
    }

    private List<Step> mirrorSteps(SiteReport own) {
        List<Step> steps = new ArrayList<>();
        Set<String> groups = new TreeSet<>(token.groups());
        if (token.allGroups()) {
            groups.addAll(own.groups());
        }
        for (String group : groups) {
            steps.add(Kind.MIRROR_GROUP.with(group, token.site(), site()));
            steps.add(
                    (own.groups().contains(group) ? Kind.REPLACE_COPY : Kind.CREATE_GROUP)
                            .with(group, site()));
        }
        steps.add(Kind.ADOPT_ACCOUNTS.with(token.site()));
        return steps;
    }

    private Optional<Text> obstacle(SiteLedger ledger, SiteReport own) {
        if (!own.changeable()) {
            return Optional.of(
                    Text.of(
                                    "PAIRING_TOKEN_NEEDS_UPGRADE",
                                    "This token needs a finalized upgrade. Run 'waystation cluster"
                                            + " finalize-upgrade' here")
                            .at("token"));
        }
        if (asWitness ? token.witness().isEmpty() : token.mirror().isEmpty()) {
            return Optional.of(
                    asWitness
                            ? Text.of(
                                            "PAIRING_NO_WITNESS",
                                            "The token names no witness. Get one with 'waystation"
                                                    + " dr set witness=HOST' after pairing")
                                    .at("token")
                            : Text.of(
                                            "PAIRING_WITNESS_TOKEN",
                                            "This token is for a witness. Enter it there, with"
                                                    + " --as-witness")
                                    .at("token"));
        }
        if (!ledger.site().isEmpty() && !ledger.site().equals(site())) {
            return Optional.of(
                    Text.of(
                                    "PAIRING_OTHER_SITE",
                                    "This cluster is site {0}, and a site's name cannot change. The"
                                            + " token is for {1}",
                                    ledger.site(),
                                    asWitness ? "a witness" : "site " + site())
                            .at("token"));
        }
        if (isInUse(ledger) && !hasJoined(ledger)) {
            return Optional.of(
                    Text.of(
                            "PAIRING_EXISTS",
                            "This cluster already takes part in a pairing. Run 'waystation dr"
                                    + " unpair' here first"));
        }
        if (asWitness) {
            return local.nodes().size() == 1
                    ? Optional.empty()
                    : Optional.of(
                            Text.of(
                                    "WITNESS_NOT_STANDALONE",
                                    "The witness must be a standalone node"));
        }
        if (!local.clusterName().equals(token.cluster())) {
            return Optional.of(Rejection.PAIRING_CLUSTER_NAME.text(token.cluster()));
        }
        return own.lagging().isEmpty()
                ? Optional.empty()
                : Optional.of(Rejection.PAIRING_NODES_UNREACHABLE.text(own.lagging()));
    }

    /** A witness that no site has contacted may take another token, such as a reissued one. */
    private static boolean isInUse(SiteLedger ledger) {
        return ledger.state() == State.WITNESS
                ? ledger.has(Entry.CONTACTED) || !ledger.has(Entry.ENROLLED)
                : ledger.state() != State.UNPAIRED;
    }

    private boolean hasJoined(SiteLedger ledger) {
        return isInUse(ledger)
                && ledger.configuration().pairingId().equals(token.pairingId())
                && (!asWitness || ledger.configuration().keys().equals(token.keys()));
    }

    void run() {
        SiteLedger current = local.refresh();
        // For a mirror, the request to join is also the check of the token.
        ManagementException.requireNone(
                obstacle(current, local.report(current))
                        .or(() -> asWitness ? refusal(current) : Optional.empty())
                        .stream()
                        .toList());
        SiteMessenger unusedPlugin = local.messenger();
        SiteLedger before = local.ledger();
        SiteLedger joined;
        if (asWitness) {
            joined =
                    (hasJoined(before) ? before : blank(before))
                            .without(Entry.RETIRED)
                            .with(Entry.ENROLLED, token.change());
        } else if (hasJoined(before)) {
            return;
        } else {
            joined = enrolMirror(blank(before));
        }
        SiteLedger stored =
                local.update(site -> {
                    if (!site.configuration().keys().equals(before.configuration().keys())
                            && !hasJoined(site)) {
                        throw Reason.CONFLICT.because(
                                "PAIRING_CONCURRENT",
                                "Another pairing began here at the same time. See"
                                        + " 'waystation dr settings'");
                    }
                    return new SiteLedger(
                            joined.configuration().withRevision(site.configuration().revision()));
                });
        SiteReport unusedApplied = local.report(stored);
    }

    private SiteLedger blank(SiteLedger before) {
        return new SiteLedger(
                LocalSite.translate(() ->
                        before.configuration()
                                .unpaired()
                                .with(SiteConfiguration.SITE, site())
                                .withKeys(token.keys())
                                .withPairingId(token.pairingId())));
    }

    /** Asks the primary site first, so that a token that it refuses changes nothing here. */
    private SiteLedger enrolMirror(SiteLedger blank) {
        SiteReport primary = present(SiteMessage.Kind.JOIN, blank);
        Map<String, String> settings = new TreeMap<>(primary.settings());
        settings.put(SiteConfiguration.SITE, site());
        SiteLedger joined = LocalSite.translate(() -> blank.withSettings(settings).merge(primary));
        if (primary.standalone()) {
            local.sections(joined).clearRetentionOptions();
        }
        return joined;
    }

    private SiteReport present(SiteMessage.Kind kind, SiteLedger blank) {
        SiteMessage message = new SiteMessage(kind, local.report(blank), 0);
        try {
            return new SiteExchange(local)
                    .sendToAny(
                            SiteExchange.site(token.site()),
                            token.keys(),
                            token.nodes(),
                            message,
                            SiteReport.class);
        } catch (ManagementException e) {
            if (SiteExchange.isKeyMismatch(e)) {
                throw Reason.INVALID
                        .because(
                                "PAIRING_TOKEN_REPLACED",
                                "This token was replaced, and site {0} no longer accepts it. Use"
                                        + " the latest token, or run 'waystation dr token' there",
                                token.site())
                        .at("token")
                        .causedBy(e);
            }
            throw e.reason() == Reason.FAILED
                    ? Reason.FAILED
                            .because(
                                    "PAIRING_MAYBE_CANCELLED",
                                    "{0}. If the pairing was cancelled, use a new token",
                                    Text.of(e))
                            .at("token")
                            .causedBy(e)
                    : e;
        }
    }
}
