package io.waystation.management.recovery.site;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.recovery.site.SiteLedger.Entry;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Handles the {@link SiteMessage}s that reach this node. Thread-safe; blocks. */
record SiteResponder(LocalSite local) {
    /** Returns the response that the message's kind defines. */
    Record respond(SiteMessage message) {
        SiteReport sender = message.sender();
        SiteLedger own = local.ledger();
        require(local.isChangeable(), Rejection.SITE_FORMING.text());
        requireSamePairing(own, sender);
        if (own.configuration().isWitness()) {
            require(
                    message.kind() != SiteMessage.Kind.JOIN
                            && message.kind() != SiteMessage.Kind.CHECK_TOKEN,
                    Text.of("ADDRESS_OF_WITNESS", "That address belongs to the witness"));
            return local.report(local.updateIfNeeded(witness -> asWitness(witness, message)));
        }
        require(
                !sender.site().equals(own.site()),
                Text.of(
                        "ADDRESS_OF_OWN_SITE",
                        "That address belongs to a node of site {0} itself",
                        own.site()));
        return switch (message.kind()) {
            case EXCHANGE -> local.report(local.merge(sender));
            case JOIN -> local.report(join(sender));
            case CANCEL -> local.report(local.update(site -> cancelIfOwn(site, sender.change())));
            case RETIRE -> local.report(own);
            case CHECK_TOKEN -> local.report(checkToken(sender));
            case COMPARE -> new SiteComparison(local).profile();
            case CONFIRM_CA -> confirmAuthorities(sender);
        };
    }

    private static SiteLedger cancelIfOwn(SiteLedger site, SiteChange change) {
        return site.change().isSameAs(change) && change.site().equals(site.site())
                ? cancel(site)
                : site;
    }

    private SiteProfile confirmAuthorities(SiteReport sender) {
        SiteComparison comparison = new SiteComparison(local);
        comparison.confirm(Authorities.of(sender.issuers()));
        local.audit().accept(new Change("site " + sender.site(), "", "CA confirmed"));
        return comparison.profile();
    }

    private static SiteLedger asWitness(SiteLedger witness, SiteMessage message) {
        requireSamePairing(witness, message.sender());
        if (message.kind() != SiteMessage.Kind.RETIRE) {
            return witness.adopt(message.sender().change()).with(Entry.CONTACTED, true);
        }
        // The witness closes its port a moment later, so that this response still reaches the site.
        return message.number() > witness.get(Entry.ENROLLED, Long.class).orElse(0L)
                ? witness.with(Entry.RETIRED, true)
                : witness;
    }

    private SiteLedger checkToken(SiteReport sender) {
        SiteLedger site = local.refresh();
        if (!sender.site().equals(SiteConfiguration.WITNESS_SITE)) {
            SiteReport own = reportForJoin();
            SiteLedger _ = LocalSite.translate(() -> accept(site, own, sender));
        }
        return site;
    }

    private SiteReport reportForJoin() {
        SiteReport own = local.report(local.ledger());
        if (!own.lagging().isEmpty() && !local.ledger().configuration().isPaired()) {
            throw Reason.INVALID.because(
                    "PAIRING_OTHER_NODES_UNREACHABLE",
                    "Pairing needs all nodes, but {0} of site {1} do not respond. Start them, and"
                            + " enter the token again",
                    own.lagging(),
                    own.site());
        }
        return own;
    }

    private SiteLedger join(SiteReport mirror) {
        SiteReport own = reportForJoin();
        SiteLedger joined = local.update(site -> accept(site, own, mirror));
        local.audit().accept(new Change("site " + mirror.site(), "", "joined as the mirror"));
        return joined;
    }

    private static SiteLedger accept(SiteLedger site, SiteReport own, SiteReport mirror) {
        requireSamePairing(site, mirror);
        SiteLedger.Invitation invitation = site.invitation().orElse(null);
        if (invitation == null) {
            // The same mirror may ask again, because it may have missed the response.
            require(
                    site.get(Entry.MIRROR_CLUSTER, String.class)
                            .equals(Optional.of(mirror.cluster())),
                    Text.of(
                                    "PAIRING_TOKEN_USED",
                                    "Another cluster has already used this token. To replace that"
                                            + " mirror, unpair site {0} and pair it again",
                                    site.site())
                            .at("token"));
            return site;
        }
        List<String> lacking =
                own.groups().stream()
                        .filter(group ->
                                site.configuration().groups().isEmpty()
                                        || site.configuration().groups().contains(group))
                        .filter(group -> !mirror.groups().contains(group))
                        .toList();
        require(
                lacking.isEmpty() || !mirror.standalone(),
                Text.of(
                        "PAIRING_MIRROR_STANDALONE",
                        "The mirror is a standalone node, so it cannot create the groups {0}. Make"
                            + " it a cluster with 'waystation setup', or pair again without those"
                            + " groups",
                        lacking));
        List<String> mirrorNodes =
                invitation.mirrorNodes().size() == mirror.nodes().size()
                        ? invitation.mirrorNodes()
                        : List.copyOf(mirror.nodes().values());
        String nodes =
                Addresses.ofSite(site.site(), List.copyOf(own.nodes().values()))
                        + ","
                        + Addresses.ofSite(invitation.mirror(), mirrorNodes);
        return site.withSettings(Map.of(SiteConfiguration.NODES, nodes))
                .without(Entry.INVITATION)
                .with(Entry.MIRROR_CLUSTER, mirror.cluster());
    }

    /** Cancels a change that this site has proposed, unless it is too late for that. */
    static SiteLedger cancel(SiteLedger site) {
        SiteChange change = site.change();
        require(
                change.isCancellable(),
                Text.of(
                        "SITE_CHANGE_COMMITTED",
                        "It is too late to cancel {0}. It continues once all nodes respond",
                        change.text()));
        SiteLedger cancelled = site.adopt(change.cancel());
        return change.newWitness()
                .map(address ->
                        cancelled.with(
                                Entry.RETIREMENT,
                                new SiteLedger.Retirement(address, change.number() + 1)))
                .orElse(cancelled);
    }

    private static void requireSamePairing(SiteLedger own, SiteReport sender) {
        require(
                own.state() != SiteOverview.State.UNPAIRED
                        && own.configuration().pairingId().equals(sender.pairingId()),
                Text.of(
                        "ADDRESS_OF_OTHER_PAIRING",
                        "The node at that address belongs to another pairing. Unpair it, and enter"
                                + " a current token there"));
    }

    private static void require(boolean condition, Text message) {
        if (!condition) {
            throw new ManagementException(Reason.INVALID, message);
        }
    }
}
