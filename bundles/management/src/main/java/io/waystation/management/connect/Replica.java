package io.waystation.management.connect;

/**
 * One node's copy of a broker group.
 *
 * @param zone in which the node stands; empty while it does not answer
 * @param address {@code host:port} that clients are given; empty: the name servers know none
 * @param inSync whether it is in the in-sync set
 * @param electable whether it can become master now, by hand-over or by election
 * @param drained whether an operator wants no master on its node
 * @param inDoubt whether it may lack the end of what it once had, after a power cut or with another
 *     disk
 * @param committed position in the log, in bytes, up to which it knows it to be committed; -1:
 *     unknown
 * @param appended position at which its log ends; -1: unknown
 * @param lagBytes by which its log ends before the master's, both asked about the same time; -1:
 *     unknown
 */
public record Replica(
        String node,
        String zone,
        String address,
        State state,
        boolean inSync,
        boolean electable,
        boolean drained,
        boolean inDoubt,
        long committed,
        long appended,
        long lagBytes) {

    /** What it says that it is. */
    public enum State {
        MASTER,
        SLAVE,
        /** Follows the log, and has no vote. */
        LEARNER,
        /** Its strategy is missing: it can be read. */
        IDLE,
        STOPPING,
        STOPPED,
        /** It does not answer. */
        SILENT
    }
}
