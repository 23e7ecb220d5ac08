package io.waystation.management.recovery.site;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.Change;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Keeps the link's list of this site's nodes equal to its topology. Thread-safe; blocks. */
record NodeFollower(LocalSite local) {
    /** Proposes to add or remove one node, if the list is out of date and a change can start. */
    void step(SiteExchange.View view) {
        // Until the site has stored a configuration, the ids alone are no reason to store one.
        SiteLedger ledger =
                view.ledger().configuration().revision() == 0
                        ? withMembers(view.ledger())
                        : local.updateIfNeeded(this::withMembers);
        if (view.obstacle().isPresent()) {
            return;
        }
        removal(ledger)
                .or(() -> addition(ledger, view.own()))
                .ifPresent(values -> {
                    SiteChange last = view.ledger().change();
                    SiteChange next = last.propose(ledger.site(), SiteChange.Kind.NODE, values);
                    if (local.update(
                                    site ->
                                            site.change().equals(last)
                                                    ? withMembers(site).adopt(next)
                                                    : site)
                            .change()
                            .equals(next)) {
                        local.audit()
                                .accept(new Change("site " + ledger.site(), "", next.toString()));
                    }
                });
    }

    /** The ids are stored, because a node can no longer tell its id when it is to be removed. */
    private SiteLedger withMembers(SiteLedger ledger) {
        Map<String, String> members = new TreeMap<>(ledger.members());
        for (String site : ledger.configuration().sites().keySet()) {
            for (DisasterRecovery.SiteNode node : local.linkNodes(site)) {
                String member = site + "/" + node.node();
                String entry = site + "@" + node.address();
                boolean isUnknown = !members.containsKey(member) && !members.containsValue(entry);
                if (!node.node().isEmpty() && (node.reachable() || isUnknown)) {
                    members.values().remove(entry);
                    members.put(member, entry);
                }
            }
        }
        members.values()
                .retainAll(Addresses.split(ledger.configuration().text(SiteConfiguration.NODES)));
        return ledger.withTexts(SiteLedger.Entry.MEMBERS, members);
    }

    private Optional<Map<String, String>> removal(SiteLedger ledger) {
        Map<String, String> members = ledger.members();
        return local.topology().removedNodes().stream()
                .map(node -> ledger.site() + "/" + node.value())
                .filter(member -> members.containsKey(member) && addresses(ledger).size() > 1)
                .sorted()
                .findFirst()
                .map(member ->
                        Map.of(
                                SiteChange.MEMBER,
                                member,
                                SiteChange.REMOVE,
                                Objects.requireNonNull(members.get(member))));
    }

    private static Optional<Map<String, String>> addition(SiteLedger ledger, SiteReport own) {
        // An address that has never responded may belong to the node, which would then vote twice.
        boolean areAllKnown =
                addresses(ledger).stream()
                        .allMatch(address ->
                                ledger.members().containsValue(ledger.site() + "@" + address));
        return own.nodes().entrySet().stream()
                .filter(node ->
                        areAllKnown
                                && !ledger.members()
                                        .containsKey(ledger.site() + "/" + node.getKey()))
                .filter(node -> !addresses(ledger).contains(node.getValue()))
                .findFirst()
                .map(node -> Map.of(SiteChange.ADD, ledger.site() + "@" + node.getValue()));
    }

    private static List<String> addresses(SiteLedger ledger) {
        return ledger.configuration().sites().getOrDefault(ledger.site(), List.of());
    }
}
