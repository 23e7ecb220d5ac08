package io.waystation.management.site;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.rpc.NodeCalls;
import io.waystation.management.rpc.TokenCipher;
import io.waystation.spi.WaystationException;
import io.waystation.spi.tls.CertificateIssuer;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Pairs two clusters as disaster-recovery sites by means of a pairing token. Each step of the
 * pairing configures all nodes of one site, takes effect when they restart, and can be repeated.
 * Thread-safe.
 */
public final class SitePairing {
    public static final Action PAIR_SITES =
            Action.of("PAIR_SITES", Role.ADMINISTRATOR).previewedBy(Role.ADMINISTRATOR);

    private static final int KEY_DAYS = 3_650;

    private final ActionContext context;
    private final NodeCalls calls;
    private final Supplier<Set<String>> nodes;
    private final Supplier<List<String>> knownGroups;
    private final Path data;

    /**
     * The result of starting a pairing: the token to enter at the other site. It is shown only
     * once.
     */
    public record CreatedPairing(String token) {}

    /**
     * The result of applying a pairing token: this cluster's site name and the nodes that must be
     * restarted.
     */
    public record JoinedSite(String site, List<String> restart) {}

    public SitePairing(
            ActionContext context,
            NodeCalls calls,
            Supplier<Set<String>> nodes,
            Supplier<List<String>> knownGroups,
            Path data) {
        this.context = context;
        this.calls = calls;
        this.nodes = nodes;
        this.knownGroups = knownGroups;
        this.data = data;
    }

    /** Returns the broker groups that can be mirrored. */
    public List<String> groups() {
        return context.preview(PAIR_SITES, knownGroups);
    }

    /**
     * Makes this cluster the primary site.
     *
     * @param mirrorNodes the {@code host:port} of each mirror node's link port, separated by commas
     * @param groups the groups to mirror, separated by commas; empty for all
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
            String mirrorNodes,
            @Default("") String groups,
            @Default("") String witness) {
        return context.apply(
                PAIR_SITES,
                new Change(site, "", "mirror " + mirror + " at " + mirrorNodes),
                () -> {
                    require(!site.equals(LinkSetup.WITNESS), "The name 'witness' is reserved");
                    requireGroups(split(groups));
                    List<LinkSetup.Description> own = describe(site);
                    List<String> all =
                            Stream.concat(
                                            own.stream().map(node -> site + "@" + node.address()),
                                            split(mirrorNodes).stream()
                                                    .map(address -> mirror + "@" + address))
                                    .toList();
                    PairingToken token =
                            new PairingToken(
                                    own.getFirst().cluster(),
                                    site,
                                    mirror,
                                    all,
                                    split(groups),
                                    witness,
                                    newKey());
                    JoinedSite unused = configure(site, token);
                    return new CreatedPairing(token.encode());
                });
    }

    /**
     * Applies a pairing token, which makes this cluster the mirror site or this node the
     * disaster-recovery witness.
     */
    @Endpoint(
            route = "POST /dr/join",
            action = "PAIR_SITES",
            summary = "Configures this cluster as the mirror site or the witness")
    public JoinedSite join(String token, @Default("false") boolean asWitness) {
        return context.apply(
                PAIR_SITES,
                new Change(asWitness ? LinkSetup.WITNESS : "mirror", "", ""),
                () -> {
                    PairingToken parsed = PairingToken.parse(token);
                    String site = asWitness ? LinkSetup.WITNESS : parsed.mirror();
                    List<LinkSetup.Description> own = describe(site);
                    if (asWitness) {
                        require(
                                !parsed.witness().isEmpty() && own.size() == 1,
                                "The token must name a witness, and the witness must be a"
                                        + " standalone node");
                    } else {
                        checkMirror(parsed, own);
                    }
                    return configure(site, parsed);
                });
    }

    private void checkMirror(PairingToken token, List<LinkSetup.Description> own) {
        require(
                own.getFirst().cluster().equals(token.cluster()),
                "Set cluster.name to " + token.cluster() + ", as at the primary site");
        List<String> named =
                token.nodes().stream()
                        .filter(node -> node.startsWith(token.mirror() + "@"))
                        .toList();
        require(
                named.size() == own.size(),
                "The token names the mirror nodes "
                        + named
                        + ", but this cluster has "
                        + own.stream().map(LinkSetup.Description::address).toList());
        requireGroups(token.groups());
    }

    private void requireGroups(List<String> chosen) {
        List<String> known = chosen.isEmpty() ? chosen : knownGroups.get();
        require(
                known.containsAll(chosen),
                "The link needs the broker groups " + chosen + ", but this cluster has " + known);
    }

    /**
     * Reads the link settings of all nodes. It fails, before anything is written, if a node is
     * unreachable or belongs to another site.
     */
    private List<LinkSetup.Description> describe(String site) {
        List<LinkSetup.Description> all =
                nodes.get().stream()
                        .sorted()
                        .map(node -> calls.call(node, LinkSetup.DESCRIBE, site))
                        .toList();
        all.forEach(
                node ->
                        require(
                                node.site().isEmpty() || node.site().equals(site),
                                "This cluster is site "
                                        + node.site()
                                        + ", and a site's name cannot change"));
        return all;
    }

    private JoinedSite configure(String site, PairingToken token) {
        List<String> all = nodes.get().stream().sorted().toList();
        for (String node : all) {
            TokenCipher.Sealed sealed =
                    TokenCipher.seal(token.encode(), calls.call(node, LinkSetup.PUBLIC_KEY, site));
            LinkSetup.Description unused =
                    calls.call(node, LinkSetup.CONFIGURE, new LinkSetup.Assignment(site, sealed));
        }
        return new JoinedSite(site, all);
    }

    private String newKey() {
        try {
            return new CertificateIssuer(data).selfSigned("dr-link", List.of(), KEY_DAYS).pem();
        } catch (WaystationException e) {
            throw new ManagementException(Reason.FAILED, String.valueOf(e.getMessage()), e);
        }
    }

    private static List<String> split(String list) {
        return Stream.of(list.split("[,\\s]+", -1)).filter(entry -> !entry.isEmpty()).toList();
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new ManagementException(Reason.INVALID, message);
        }
    }
}
