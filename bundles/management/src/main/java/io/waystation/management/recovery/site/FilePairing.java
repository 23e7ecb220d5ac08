package io.waystation.management.recovery.site;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.rpc.TokenCipher;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Pairs sites by writing the settings file of each node, which takes effect at its restart. It is
 * used until a cluster's upgrade is finalized, and for the tokens of such a cluster, because the
 * previous release knows no other way. Each step can be repeated. Thread-safe.
 */
record FilePairing(LocalSite local, Supplier<List<String>> knownGroups) {
    /** Configures this cluster as the primary site, and returns the token. */
    String pair(
            String site,
            String mirror,
            List<String> mirrorNodes,
            List<String> groups,
            String witness) {
        List<LinkSetup.Description> own = describe(site);
        List<String> all =
                Stream.concat(
                                own.stream().map(node -> site + "@" + node.address()),
                                mirrorNodes.stream().map(address -> mirror + "@" + address))
                        .toList();
        PairingToken token =
                new PairingToken(
                        own.getFirst().cluster(),
                        site,
                        mirror,
                        all,
                        groups,
                        witness,
                        local.newKey().pem());
        SitePairing.JoinedSite _ = configure(site, token);
        return token.encode();
    }

    SitePairing.JoinedSite join(PairingToken token, boolean asWitness) {
        String site = asWitness ? LinkSetup.WITNESS : token.mirror();
        List<LinkSetup.Description> own = describe(site);
        if (asWitness) {
            require(
                    !token.witness().isEmpty() && own.size() == 1,
                    Text.of(
                                    "PAIRING_WITNESS_UNSUITABLE",
                                    "The token must name a witness, and the witness must be a"
                                            + " standalone node")
                            .at("token"));
        } else {
            checkMirror(token, own);
        }
        return configure(site, token);
    }

    private void checkMirror(PairingToken token, List<LinkSetup.Description> own) {
        require(
                own.getFirst().cluster().equals(token.cluster()),
                Rejection.PAIRING_CLUSTER_NAME.text(token.cluster()));
        List<String> named =
                token.nodes().stream()
                        .filter(node -> node.startsWith(token.mirror() + "@"))
                        .toList();
        require(
                named.size() == own.size(),
                Text.of(
                                "PAIRING_NODES_DIFFER",
                                "The token names the mirror nodes {0}, but this cluster has {1}",
                                named,
                                own.stream().map(LinkSetup.Description::address).toList())
                        .at("token"));
        requireGroups(token.groups());
    }

    void requireGroups(List<String> chosen) {
        List<String> known = chosen.isEmpty() ? chosen : knownGroups.get();
        require(
                known.containsAll(chosen),
                Text.of(
                        "PAIRING_GROUPS_DIFFER",
                        "The link needs the broker groups {0}, but this cluster has {1}",
                        chosen,
                        known));
    }

    /**
     * Reads the link settings of all nodes. It fails, before anything is written, if a node is
     * unreachable or belongs to another site.
     */
    private List<LinkSetup.Description> describe(String site) {
        List<LinkSetup.Description> all =
                local.nodes().stream()
                        .sorted()
                        .map(node -> local.calls().call(node, LinkSetup.DESCRIBE, site))
                        .toList();
        all.forEach(node ->
                require(
                        node.site().isEmpty() || node.site().equals(site),
                        Rejection.SITE_NAME_FIXED.text(node.site())));
        return all;
    }

    private SitePairing.JoinedSite configure(String site, PairingToken token) {
        List<String> all = local.nodes().stream().sorted().toList();
        for (String node : all) {
            TokenCipher.Sealed sealed =
                    TokenCipher.seal(
                            token.encode(), local.calls().call(node, LinkSetup.PUBLIC_KEY, site));
            LinkSetup.Description _ =
                    local.calls()
                            .call(
                                    node,
                                    LinkSetup.CONFIGURE,
                                    new LinkSetup.Assignment(site, sealed));
        }
        return new SitePairing.JoinedSite(site, all);
    }

    private static void require(boolean condition, Text message) {
        if (!condition) {
            throw new ManagementException(Reason.INVALID, message);
        }
    }
}
