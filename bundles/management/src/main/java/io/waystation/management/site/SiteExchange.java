package io.waystation.management.site;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.merge.SiteJson;
import io.waystation.spi.WaystationException;
import io.waystation.spi.site.DisasterRecovery;
import io.waystation.spi.site.SiteConfiguration;
import io.waystation.spi.site.SiteKeys;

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
            String failure,
            boolean isRefused) {
        /** Returns the first node of either site that has not applied its site's state. */
        Optional<String> laggingNode() {
            return Stream.concat(Stream.of(own), other.stream())
                    .flatMap(
                            site ->
                                    site.lagging().stream()
                                            .map(
                                                    node ->
                                                            "node "
                                                                    + node
                                                                    + " of site "
                                                                    + site.site()))
                    .findFirst();
        }

        /** Returns why a change in steps cannot start now. */
        Optional<String> obstacle() {
            SiteChange change = ledger.change();
            if (!change.isDone()) {
                return Optional.of(
                        "The sites make one change at a time, and %s has not ended. See 'waystation dr settings'"
                                .formatted(change));
            }
            if (other.isEmpty()) {
                return Optional.of(failure);
            }
            return laggingNode()
                    .map(
                            node ->
                                    "The change needs all nodes, but "
                                            + node
                                            + " does not respond. Start or decommission it");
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
                    ledger, own, Optional.empty(), e.getMessage(), e.reason() == Reason.INVALID);
        }
        SiteLedger merged = local.merge(other);
        return new View(
                merged,
                merged.equals(ledger) ? own : local.report(merged),
                Optional.of(other),
                "",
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
                "Site " + ledger.otherSite(),
                ledger.configuration().keys(),
                addresses,
                message,
                response);
    }

    /** Tries the addresses in turn. Throws FAILED if none responds, and INVALID for a refusal. */
    <T> T sendToAny(
            String receiver,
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
                String text = String.valueOf(e.getMessage());
                if (e.category() == WaystationException.Category.ERROR) {
                    throw new ManagementException(
                            Reason.INVALID,
                            text.startsWith("Unknown Operation")
                                            || text.startsWith(
                                                    "A SiteMessage has an unknown format")
                                    ? receiver
                                            + " runs an earlier release. Upgrade it, and run"
                                            + " 'waystation cluster finalize-upgrade' there"
                                    : text,
                            e);
                }
                if (failure == null || !isKeyMismatch(failure)) {
                    failure = e;
                }
            }
        }
        String text =
                receiver
                        + " is unreachable"
                        + inParentheses(failure)
                        + ". Check that it runs, and the network to its dr.port";
        throw failure == null
                ? new ManagementException(Reason.FAILED, text)
                : new ManagementException(Reason.FAILED, text, failure);
    }

    private static String inParentheses(@Nullable Throwable cause) {
        return cause == null ? "" : " (" + cause.getMessage() + ")";
    }

    /** Returns whether a request failed because the receiver presented an untrusted link key. */
    static boolean isKeyMismatch(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(CertPathBuilderException.class::isInstance);
    }

    SiteReport sendToWitness(String address, SiteMessage message) {
        return sendToAny(
                "The witness",
                local.ledger().configuration().keys(),
                List.of(address),
                message,
                SiteReport.class);
    }

    void retire(SiteLedger.Retirement witness) {
        SiteReport unused =
                sendToWitness(
                        witness.address(),
                        new SiteMessage(
                                SiteMessage.Kind.RETIRE,
                                local.report(local.ledger()),
                                witness.number()));
    }

    /** Returns who has yet to apply the current step or setting; empty if everyone has. */
    Optional<String> waitingFor(View view) {
        SiteLedger ledger = view.ledger();
        SiteChange change = ledger.change();
        if (change.isDone() && !ledger.has(SiteLedger.Entry.UNCONFIRMED)) {
            return Optional.empty();
        }
        if (view.other()
                .filter(
                        other ->
                                other.change().equals(change)
                                        && other.stamps().equals(ledger.stamps()))
                .isEmpty()) {
            return Optional.of("site " + ledger.otherSite());
        }
        return change.isDone()
                ? Optional.empty()
                : view.laggingNode().or(() -> waitingForWitness(view));
    }

    private Optional<String> waitingForWitness(View view) {
        SiteChange change = view.ledger().change();
        Optional<String> needed =
                change.kind() == SiteChange.Kind.KEY
                        ? view.ledger().configuration().witness()
                        : change.newWitness().filter(_ -> change.step() == 0);
        if (needed.isEmpty()) {
            return Optional.empty();
        }
        String witness = "the witness at " + needed.get();
        try {
            SiteReport report =
                    sendToWitness(
                            needed.get(),
                            new SiteMessage(SiteMessage.Kind.EXCHANGE, view.own(), 0));
            if (!report.site().equals(SiteConfiguration.WITNESS_SITE)) {
                return Optional.of(witness + ", but that is a node of site " + report.site());
            }
            if (!report.change().equals(change) || !report.lagging().isEmpty()) {
                return Optional.of(witness);
            }
        } catch (ManagementException e) {
            return Optional.of(witness + explain(e, change.newWitness().isPresent()));
        }
        // With a witness, a group that is not linked yet may refuse clients.
        return local.links().stream()
                .filter(link -> change.newWitness().isPresent() && link.epoch() == 0)
                .map(link -> "group " + link.group() + " to be linked")
                .findFirst();
    }

    private static String explain(ManagementException failure, boolean isNewWitness) {
        if (isKeyMismatch(failure)) {
            return ", where the token must be entered again, because it has another key."
                    + " 'waystation dr token' prints the current one";
        }
        if (!isNewWitness) {
            return ": " + failure.getMessage();
        }
        return failure.reason() == Reason.FAILED
                ? ", where the token must be entered. Its dr.port is closed until then. If it has"
                        + " the token already, check the network"
                        + inParentheses(failure.getCause())
                : ", where the token must be entered: " + failure.getMessage();
    }
}
