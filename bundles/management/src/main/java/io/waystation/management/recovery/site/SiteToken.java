package io.waystation.management.recovery.site;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteKeys;
import io.waystation.management.ManagementException;
import io.waystation.management.core.merge.SiteJson;
import io.waystation.spi.WaystationException;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a mirror or a witness needs to join, including the link's private key. Immutable.
 *
 * @param cluster the primary site's {@code cluster.name}
 * @param mirror the mirror's name; empty in a token that is only for a witness
 * @param nodes the link addresses of the site that created the token
 * @param groups the names of the groups to mirror, for the preview
 * @param allGroups whether all groups are mirrored, including those that only the mirror has
 * @param witness the witness's address; may be empty
 * @param change the number of the sites' latest change
 */
record SiteToken(
        String pairingId,
        String cluster,
        String site,
        String mirror,
        List<String> nodes,
        List<String> groups,
        boolean allGroups,
        String witness,
        long change,
        String key,
        String trusted) {
    private static final String PREFIX = "wsp2_";
    private static final int CHARS_MAX = 32_000;

    /** Returns the token for the site's pending pairing or, once it is paired, for its witness. */
    static SiteToken of(LocalSite local, SiteLedger ledger) {
        SiteConfiguration configuration = ledger.configuration();
        SiteReport own = local.report(ledger);
        return new SiteToken(
                configuration.pairingId(),
                local.clusterName(),
                ledger.site(),
                ledger.invitation().map(SiteLedger.Invitation::mirror).orElse(""),
                List.copyOf(own.nodes().values()),
                configuration.groups().isEmpty() ? own.groups() : configuration.groups(),
                configuration.groups().isEmpty(),
                ledger.change().newWitness().or(configuration::witness).orElse(""),
                ledger.change().number(),
                configuration.keys().identityPem(),
                configuration.keys().trustedPem());
    }

    /** Parses a token, ignoring white space. Returns empty if it is not a complete token. */
    static Optional<SiteToken> parse(String text) {
        String compact = text.replaceAll("[\\s\\x{FEFF}]", "");
        if (!compact.startsWith(PREFIX) || compact.length() > CHARS_MAX) {
            return Optional.empty();
        }
        try {
            byte[] json = Base64.getUrlDecoder().decode(compact.substring(PREFIX.length()));
            return Optional.ofNullable(
                            SiteJson.read(
                                    new String(json, StandardCharsets.UTF_8), SiteToken.class))
                    .filter(SiteToken::isComplete);
        } catch (IllegalArgumentException | ManagementException | WaystationException e) {
            // The cause is dropped, because its message could quote the private key.
            return Optional.empty();
        }
    }

    private boolean isComplete() {
        return Stream.of(pairingId, cluster, site, mirror, nodes, groups, witness, key, trusted)
                        .allMatch(Objects::nonNull)
                && !keys().identity().chain().isEmpty()
                && !keys().trusted().isEmpty();
    }

    SiteKeys keys() {
        return new SiteKeys(key, trusted);
    }

    String encode() {
        return PREFIX
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(SiteJson.write(this).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return "SiteToken" + nodes;
    }
}
