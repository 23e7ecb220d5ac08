package io.waystation.management.site;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.site.SiteLedger.Entry;
import io.waystation.management.site.SiteOverview.State;
import io.waystation.management.site.SitePlan.Kind;
import io.waystation.management.site.SitePlan.Step;
import io.waystation.spi.site.SiteConfiguration;
import io.waystation.spi.site.SiteMessenger;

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
        Optional<String> obstacle = obstacle(ledger, own).or(() -> refusal(ledger));
        if (obstacle.isPresent()) {
            return new SitePlan(List.of(), List.of(obstacle.get()));
        }
        return new SitePlan(
                asWitness ? List.of(Kind.BECOME_WITNESS.with(token.witness())) : mirrorSteps(own),
                List.of());
    }

    /** Asks the site that created the token whether it still accepts it. */
    private Optional<String> refusal(SiteLedger ledger) {
        if (hasJoined(ledger)) {
            return Optional.empty();
        }
        try {
            SiteReport unused = present(SiteMessage.Kind.CHECK_TOKEN, blank(ledger));
            return Optional.empty();
        } catch (ManagementException e) {
            // The sites connect to the witness, so it may join although it cannot reach them.
            return asWitness && !SiteExchange.isKeyMismatch(e)
                    ? Optional.empty()
                    : Optional.of(e.getMessage());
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

    private Optional<String> obstacle(SiteLedger ledger, SiteReport own) {
        if (!own.changeable()) {
            return Optional.of(
                    "This token needs a finalized upgrade. Run 'waystation cluster"
                            + " finalize-upgrade' here");
        }
        if (asWitness ? token.witness().isEmpty() : token.mirror().isEmpty()) {
            return Optional.of(
                    asWitness
                            ? "The token names no witness. Get one with 'waystation dr set"
                                    + " witness=HOST' after pairing"
                            : "This token is for a witness. Enter it there, with --as-witness");
        }
        if (!ledger.site().isEmpty() && !ledger.site().equals(site())) {
            return Optional.of(
                    "This cluster is site %s, and a site's name cannot change. The token is for %s"
                            .formatted(ledger.site(), asWitness ? "a witness" : "site " + site()));
        }
        if (isInUse(ledger) && !hasJoined(ledger)) {
            return Optional.of(
                    "This cluster already takes part in a pairing. Run 'waystation dr unpair' here"
                            + " first");
        }
        if (asWitness) {
            return local.nodes().size() == 1
                    ? Optional.empty()
                    : Optional.of("The witness must be a standalone node");
        }
        if (!local.clusterName().equals(token.cluster())) {
            return Optional.of(
                    "Set cluster.name to " + token.cluster() + ", as at the primary site");
        }
        return own.lagging().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "Pairing needs all nodes, but "
                                + own.lagging()
                                + " do not respond. Start them");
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
                local.update(
                        site -> {
                            if (!site.configuration().keys().equals(before.configuration().keys())
                                    && !hasJoined(site)) {
                                throw new ManagementException(
                                        Reason.CONFLICT,
                                        "Another pairing began here at the same time. See"
                                                + " 'waystation dr settings'");
                            }
                            return new SiteLedger(
                                    joined.configuration()
                                            .withRevision(site.configuration().revision()));
                        });
        SiteReport unusedApplied = local.report(stored);
    }

    private SiteLedger blank(SiteLedger before) {
        return new SiteLedger(
                LocalSite.translate(
                        () ->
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
                            "Site " + token.site(),
                            token.keys(),
                            token.nodes(),
                            message,
                            SiteReport.class);
        } catch (ManagementException e) {
            if (SiteExchange.isKeyMismatch(e)) {
                throw new ManagementException(
                        Reason.INVALID,
                        "This token was replaced, and site %s no longer accepts it. Use the latest token, or run 'waystation dr token' there"
                                .formatted(token.site()),
                        e);
            }
            throw e.reason() == Reason.FAILED
                    ? new ManagementException(
                            Reason.FAILED,
                            e.getMessage() + ". If the pairing was cancelled, use a new token",
                            e)
                    : e;
        }
    }
}
