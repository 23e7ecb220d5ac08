package io.waystation.management.lifecycle.setup;

import io.waystation.internal.transport.ClusterSecret;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.SecretFile;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.text.Text;

import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Manages the join tokens that expire and hold no cluster secret, on behalf of one operator.
 * Thread-safe; calls block.
 */
public final class JoinTokens {
    public static final Action SEE_JOIN_TOKENS = Action.of("SEE_JOIN_TOKENS", Role.OPERATOR);
    public static final Action REVOKE_JOIN_TOKEN =
            Action.of("REVOKE_JOIN_TOKEN", Role.ADMINISTRATOR).allowedForLocalUser();
    public static final Action REDEEM_JOIN_TOKEN =
            Action.of("REDEEM_JOIN_TOKEN", Role.ADMINISTRATOR).allowedForLocalUser();

    public static final int DEFAULT_MINUTES = 24 * 60;

    private static final int MINUTES_MAX = 30 * 24 * 60;
    private static final int TOKENS_MAX = 100;

    private final ActionContext context;
    private final NodeSetup setup;
    private final IssuedTokens issued;
    private final NodeTransport transport;

    /**
     * A valid token, without its text. Times are in epoch milliseconds. The names are stored.
     *
     * @param lastUsedBy the node name that its latest user gave; empty if it is unused
     */
    public record Summary(
            String id, String createdBy, long createdMs, long expiresMs, String lastUsedBy) {}

    /** A new token. Its text cannot be shown again. */
    public record NewJoinToken(String id, long expiresMs, String joinToken) {}

    public JoinTokens(ActionContext context, NodeSetup setup, IssuedTokens issued) {
        this.context = context;
        this.setup = setup;
        this.issued = issued;
        transport = issued.transport();
    }

    /**
     * Returns a token for one node. Before an upgrade is finalized, it contains the cluster secret
     * instead, and so admits any number.
     */
    String invite() {
        return transport.features().isEnabled(FeatureLevel.V7)
                ? create(DEFAULT_MINUTES).joinToken()
                : setup.createJoinToken();
    }

    @Endpoint(
            route = "GET /join-tokens",
            action = "SEE_JOIN_TOKENS",
            summary = "Lists the join tokens that have neither expired nor been revoked")
    public List<Summary> list() {
        return context.read(
                SEE_JOIN_TOKENS,
                () -> issued.valid().stream().map(IssuedTokens.Entry::token).toList());
    }

    @Endpoint(
            route = "POST /join-tokens",
            action = "INVITE_NODE",
            summary = "Creates a join token that admits one node, expires and can be revoked")
    public NewJoinToken create(@Default("" + DEFAULT_MINUTES) int minutes) {
        String id = newId();
        return context.apply(
                NodeSetup.INVITE_NODE,
                new Change(id, "", minutes + " min"),
                () -> {
                    if (minutes < 1 || minutes > MINUTES_MAX) {
                        throw Reason.INVALID
                                .because(
                                        "JOIN_TOKEN_VALIDITY",
                                        "A join token must be valid for 1 to {0} minutes",
                                        MINUTES_MAX)
                                .at("minutes");
                    }
                    return issue(id, setup.joinToken(_ -> true), minutes);
                });
    }

    static String newId() {
        return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    }

    /** Records a token, and replaces the cluster secret in it with a ticket. */
    NewJoinToken issue(String id, JoinToken token, int minutes) {
        long nowMs = transport.clock().wallMs();
        long expiresMs = nowMs + TimeUnit.MINUTES.toMillis(minutes);
        IssuedTokens.Entry entry =
                new IssuedTokens.Entry(
                        new Summary(id, context.user(), nowMs, expiresMs, ""),
                        SecretFile.random(),
                        "");
        Ticket ticket = new Ticket(id, entry.key(issued.secret()), issued.clusterId(), endpoints());
        issued.change(entries -> {
            if (entries.size() >= TOKENS_MAX) {
                throw Reason.CONFLICT.because(
                        "JOIN_TOKEN_LIMIT",
                        "There are already {0} valid join tokens: revoke one",
                        TOKENS_MAX);
            }
            entries.add(entry);
        });
        return new NewJoinToken(id, expiresMs, token.with(ticket).text());
    }

    private List<String> endpoints() {
        return Stream.concat(
                        Stream.of(transport.self()),
                        transport.nodes().stream().filter(transport::isConnected))
                .map(transport::address)
                .limit(Ticket.ENDPOINTS_MAX)
                .toList();
    }

    @Endpoint(
            route = "DELETE /join-tokens/{id}",
            action = "REVOKE_JOIN_TOKEN",
            summary = "Revokes a join token. Nodes that have used it stay in the cluster")
    public void revoke(String id) {
        context.change(
                REVOKE_JOIN_TOKEN,
                new Change(id, "", "revoked"),
                () ->
                        issued.change(entries -> {
                            requireToken(entries, id);
                            entries.removeIf(each -> each.hasId(id));
                        }));
    }

    static void requireToken(List<IssuedTokens.Entry> entries, String id) {
        if (entries.stream().noneMatch(each -> each.hasId(id))) {
            throw Reason.NOT_FOUND.because(
                    "JOIN_TOKEN_UNKNOWN", "There is no valid join token {0}", id);
        }
    }

    /** Lets this node return to its cluster after it has missed a rotation. It keeps its data. */
    @Endpoint(
            route = "POST /join-tokens/redeem",
            action = "REDEEM_JOIN_TOKEN",
            summary =
                    "Gives this node its cluster's current secret, after it has missed a rotation")
    public void redeem(String joinToken) {
        String self = transport.self().value();
        context.change(
                REDEEM_JOIN_TOKEN,
                new Change(self, "", ""),
                () -> {
                    ClusterSecret own = transport.secret().orElseThrow(Controller::standaloneError);
                    Ticket ticket = JoinToken.of(joinToken).requireTicket();
                    if (transport.features().isIdConfirmed()
                            && !ticket.cluster().equals(issued.clusterId())) {
                        throw Reason.INVALID
                                .because(
                                        "JOIN_TOKEN_FOREIGN",
                                        "The join token belongs to another cluster")
                                .at("invitation");
                    }
                    String secret = ticket.redeem(self, setup.data());
                    // A node that has the secret may be in the next rotation already.
                    if (!secret.equals(transport.acceptedSecrets().getFirst())) {
                        adopt(own, secret);
                    }
                });
    }

    private static void adopt(ClusterSecret own, String secret) {
        try {
            Stream.of(ClusterSecret.Step.values()).forEach(step -> own.advance(step, secret));
        } catch (WaystationException e) {
            throw new ManagementException(Reason.FAILED, Text.of(e), e);
        }
    }
}
