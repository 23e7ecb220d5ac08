package io.waystation.management.lifecycle.setup;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Joins a node that has no accounts to a cluster, on behalf of a user who has entered its setup
 * code. No account is created, because the cluster's accounts would replace it. An instance serves
 * one request: obtain a new one, and so check the code again, for each step. Thread-safe.
 */
public final class NodeJoin {
    /** The user name in audit records. It is not a valid account name. */
    public static final String USER = "(setup code)";

    private final NodeSetup setup;
    private final Runnable restart;

    /**
     * The starting values of the join form.
     *
     * @param names the node names that are in use in the token's cluster
     * @param replaced the name of the node that the token replaces, or an empty string
     * @param address an address of this node that the cluster can probably reach
     */
    public record Proposal(List<String> names, String replaced, String zone, String address) {}

    /**
     * Creates the join for one request.
     *
     * @param restart restarts this node
     */
    public NodeJoin(NodeSetup setup, Runnable restart) {
        this.setup = setup;
        this.restart = restart;
    }

    /** Like {@link NodeSetup#check}, but a join token is required. */
    public Map<SetupCheck, Text> check(NodeChoice desired, Set<SetupCheck> checks) {
        return desired.joins()
                ? setup.check(desired, checks)
                : Map.of(SetupCheck.JOIN_TOKEN, JoinToken.INVALID);
    }

    /** See {@link NodeSetup#refusal}. */
    public Text refusal() {
        return setup.refusal();
    }

    /**
     * Returns the starting values for a join token. Blocks while it connects to the cluster.
     *
     * @throws ManagementException INVALID if the token is incomplete
     */
    public Proposal propose(String joinToken) {
        JoinToken token = JoinToken.of(joinToken);
        NodeChoice now = setup.current();
        return new Proposal(
                token.names(),
                token.replacedName().orElse(""),
                token.replacedZone().orElse(now.zone()),
                now.staysOnLoopback()
                        ? NetworkProbe.sourceAddress(token)
                                .filter(source -> !NodePlan.isLocal(source))
                                .orElse(now.address())
                        : now.address());
    }

    /**
     * Writes the cluster's settings and restarts this node within a second.
     *
     * @throws ManagementException INVALID if the choice cannot be applied; nothing is changed then
     */
    public void join(NodeChoice desired) {
        if (!desired.joins()) {
            throw new ManagementException(Reason.INVALID, JoinToken.INVALID);
        }
        setup.apply(desired);
        restart.run();
    }
}
