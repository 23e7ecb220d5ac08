package io.waystation.management.recovery.site;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteKeys;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.merge.SiteJson;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.security.cert.CertPathBuilderException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Sends messages to the other site and the witness. Thread-safe; methods block. */
record SiteExchange(LocalSite local) {
    /**
     * The state of both sites after an exchange.
     *
     * @param other the other site's report; empty if the exchange failed
     * @param failure why it failed, with a remedy
     * @param isRefused whether the other site responded, but cannot take part in changes
     */
    record View(
            SiteLedger ledger,
            SiteReport own,
            Optional<SiteReport> other,
            Text failure,
            boolean isRefused) {
        /** Returns the first node of either site that has not applied its site's state. */
        Optional<Text> laggingNode() {
            return Stream.concat(Stream.of(own), other.stream())
                    .flatMap(site ->
                            site.lagging().stream()
                                    .map(node ->
                                            Text.of(
                                                    "SITE_NODE",
                                                    "node {0} of site {1}",
                                                    node,
                                                    site.site())))
                    .findFirst();
        }

        /** Returns an obstacle if the other site would reject a setting of feature level 7. */
        Optional<Text> outdatedRelease() {
            return other.filter(report -> report.supportedLevel() < FeatureLevel.V7.number())
                    .map(report -> earlierRelease(site(report.site())));
        }

        /** Returns why a change in steps cannot start now. */
        Optional<Text> obstacle() {
            SiteChange change = ledger.change();
            if (!change.isDone()) {
                return Optional.of(
                        Text.of(
                                "SITE_CHANGE_IN_PROGRESS",
                                "The sites make one change at a time, and {0} has not ended. See"
                                        + " 'waystation dr settings'",
                                change.text()));
            }
            if (other.isEmpty()) {
                return Optional.of(failure);
            }
            return laggingNode()
                    .map(node ->
                            Text.of(
                                    "SITE_CHANGE_NODE_UNREACHABLE",
                                    "The change needs all nodes, but {0} does not respond."
                                            + " Start or decommission it",
                                    node));
        }
    }

    /** Sends this site's changes to the other site, and adopts that site's. */
    View exchange() {
        return exchange(SiteMessage.Kind.EXCHANGE);
    }

    View exchange(SiteMessage.Kind kind) {
        SiteLedger ledger = local.ledger();
        SiteReport own = local.report(ledger);
        SiteReport other;
        try {
            other = sendToOtherSite(ledger, new SiteMessage(kind, own, 0), SiteReport.class);
        } catch (ManagementException e) {
            return new View(
                    ledger, own, Optional.empty(), Text.of(e), e.reason() == Reason.INVALID);
        }
        SiteLedger merged = local.merge(other);
        return new View(
                merged,
                merged.equals(ledger) ? own : local.report(merged),
                Optional.of(other),
                Text.EMPTY,
                false);
    }

    <T> T sendToOtherSite(SiteLedger ledger, SiteMessage message, Class<T> response) {
        // Skip the nodes that the link does not reach, because each could take seconds to time out.
        List<String> addresses =
                local.linkNodes(ledger.otherSite()).stream()
                        .filter(DisasterRecovery.SiteNode::reachable)
                        .map(DisasterRecovery.SiteNode::address)
                        .toList();
        return sendToAny(
                site(ledger.otherSite()),
                ledger.configuration().keys(),
                addresses,
                message,
                response);
    }

    /** Tries the addresses in turn. Throws FAILED if none responds, and INVALID for a refusal. */
    <T> T sendToAny(
            Text receiver,
            SiteKeys keys,
            List<String> addresses,
            SiteMessage message,
            Class<T> response) {
        WaystationException failure = null;
        for (String address : addresses) {
            try {
                return SiteJson.read(
                        local.messenger().send(keys, address, SiteJson.write(message)), response);
            } catch (WaystationException e) {
                if (e.category() == WaystationException.Category.ERROR) {
                    throw new ManagementException(Reason.INVALID, e.text(), e);
                }
                if (failure == null || !isKeyMismatch(failure)) {
                    failure = e;
                }
            }
        }
        throw Reason.FAILED
                .because(
                        "SITE_UNREACHABLE",
                        "{0} is unreachable{1}. Check that it runs, and the network to its dr.port",
                        receiver,
                        inParentheses(failure))
                .causedBy(failure);
    }

    private static Text earlierRelease(Text receiver) {
        return Text.of(
                "SITE_EARLIER_RELEASE",
                "{0} does not run this release yet. Upgrade all its nodes first",
                receiver);
    }

    private static Text inParentheses(@Nullable Throwable cause) {
        return cause == null ? Text.EMPTY : Text.concat(" (", Text.of(cause), ")");
    }

    /** Returns whether a request failed because the receiver presented an untrusted link key. */
    static boolean isKeyMismatch(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(CertPathBuilderException.class::isInstance);
    }

    SiteReport sendToWitness(String address, SiteMessage message) {
        return sendToAny(
                Text.of("THE_WITNESS", "The witness"),
                local.ledger().configuration().keys(),
                List.of(address),
                message,
                SiteReport.class);
    }

    void retire(SiteLedger.Retirement witness) {
        SiteReport _ =
                sendToWitness(
                        witness.address(),
                        new SiteMessage(
                                SiteMessage.Kind.RETIRE,
                                local.report(local.ledger()),
                                witness.number()));
    }

    /** Returns who has yet to apply the current step or setting; empty if everyone has. */
    Optional<Text> waitingFor(View view) {
        SiteLedger ledger = view.ledger();
        SiteChange change = ledger.change();
        if (change.isDone() && !ledger.has(SiteLedger.Entry.UNCONFIRMED)) {
            return Optional.empty();
        }
        if (view.other()
                .filter(other ->
                        other.change().equals(change) && other.stamps().equals(ledger.stamps()))
                .isEmpty()) {
            return Optional.of(SiteOverview.named(ledger.otherSite()));
        }
        return change.isDone()
                ? Optional.empty()
                : view.laggingNode().or(() -> waitingForWitness(view));
    }

    private Optional<Text> waitingForWitness(View view) {
        SiteChange change = view.ledger().change();
        Optional<String> needed =
                change.kind() == SiteChange.Kind.KEY
                        ? view.ledger().configuration().witness()
                        : change.newWitness().filter(_ -> change.step() == 0);
        if (needed.isEmpty()) {
            return Optional.empty();
        }
        Text witness = Text.of("WITNESS_AT", "the witness at {0}", needed.get());
        try {
            SiteReport report =
                    sendToWitness(
                            needed.get(),
                            new SiteMessage(SiteMessage.Kind.EXCHANGE, view.own(), 0));
            if (!report.site().equals(SiteConfiguration.WITNESS_SITE)) {
                return Optional.of(
                        Text.of(
                                "WITNESS_IS_SITE_NODE",
                                "{0}, but that is a node of site {1}",
                                witness,
                                report.site()));
            }
            if (!report.change().equals(change) || !report.lagging().isEmpty()) {
                return Optional.of(witness);
            }
        } catch (ManagementException e) {
            return Optional.of(explain(witness, e, change.newWitness().isPresent()));
        }
        // With a witness, a group that is not linked yet may refuse clients.
        return local.links().stream()
                .filter(link -> change.newWitness().isPresent() && link.epoch() == 0)
                .map(link -> Text.of("GROUP_TO_BE_LINKED", "group {0} to be linked", link.group()))
                .findFirst();
    }

    private static Text explain(Text witness, ManagementException failure, boolean isNewWitness) {
        if (isKeyMismatch(failure)) {
            return Text.of(
                    "WITNESS_HAS_OTHER_KEY",
                    "{0}, where the token must be entered again, because it has another key."
                            + " 'waystation dr token' prints the current one",
                    witness);
        }
        if (!isNewWitness) {
            return Text.concat(witness, ": ", failure.text());
        }
        return failure.reason() == Reason.FAILED
                ? Text.of(
                        "WITNESS_PORT_CLOSED",
                        "{0}, where the token must be entered. Its dr.port is closed until then. If"
                                + " it has the token already, check the network{1}",
                        witness,
                        inParentheses(failure.getCause()))
                : Text.of(
                        "WITNESS_NEEDS_TOKEN",
                        "{0}, where the token must be entered: {1}",
                        witness,
                        failure.text());
    }

    /** Returns a site as the subject of a sentence. */
    static Text site(String name) {
        return Text.of("THE_SITE", "Site {0}", name);
    }
}
