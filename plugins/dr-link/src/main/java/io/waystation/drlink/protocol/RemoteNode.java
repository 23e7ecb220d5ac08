package io.waystation.drlink.protocol;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.Vote;
import io.waystation.drlink.net.LinkClient;
import io.waystation.drlink.net.PacketReader;
import io.waystation.drlink.net.PacketWriter;
import io.waystation.internal.log.Lineage;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.spi.GroupName;

import java.nio.ByteBuffer;

/**
 * A client stub for the requests that one node serves. Thread-safe; methods block and fail as
 * {@link LinkClient#call} does.
 */
public record RemoteNode(LinkClient client) {
    private static final int SHORT_TIMEOUT_MS = 5_000;
    private static final int READ_TIMEOUT_MS = 15_000;
    private static final int PROCEDURE_TIMEOUT_MS = 120_000;
    private static final int SNAPSHOT_TIMEOUT_MS = 600_000;

    /** Returns the node's current report. */
    public NodeReport report() {
        return LinkCodec.report(
                client.call(out -> out.text(Operation.REPORT.name()), SHORT_TIMEOUT_MS));
    }

    /** Returns the users and settings of the node's site. Only changed sections are transferred. */
    public RemoteSettings settings(RemoteSettings known) {
        return known.updatedBy(
                client.call(
                        out -> known.putVersions(out.text(Operation.SETTINGS.name())),
                        READ_TIMEOUT_MS));
    }

    /** Passes a message to the node's management service, and returns the response. */
    public String manage(String message) {
        return client.call(out -> out.text(Operation.MANAGE.name()).text(message), READ_TIMEOUT_MS)
                .text();
    }

    /** Sends a ballot to the node's voter. */
    public Vote vote(Ballot ballot) {
        return client.call(
                        out -> LinkCodec.putBallot(out.text(Operation.VOTE.name()), ballot),
                        SHORT_TIMEOUT_MS)
                .constant(Vote.class);
    }

    /** Checks whether the node's log contains a record with the given end position and checksum. */
    public LogSource.Match match(GroupName group, LogPoint point) {
        return client.call(
                        out ->
                                LinkCodec.putPoint(
                                        begin(out, Operation.FETCH, group).number(1), point),
                        READ_TIMEOUT_MS)
                .constant(LogSource.Match.class);
    }

    /**
     * Returns the {@link Lineage} of the node's replica, which lists the epochs in which its log
     * was written.
     */
    public Lineage lineage(GroupName group) {
        return Lineage.decode(call(Operation.LINEAGE, group, READ_TIMEOUT_MS).bytes());
    }

    /** Assigns a log id to a group on the witness, and returns the group's resulting log id. */
    public long assignLog(GroupName group, long logId, boolean replaces) {
        return client.call(
                        out -> begin(out, Operation.ASSIGN_LOG, group).number(logId).flag(replaces),
                        SHORT_TIMEOUT_MS)
                .number();
    }

    /**
     * Returns the log digest of the node's replica, which is used to verify that both sites have
     * the same data.
     */
    public LogSource.Digest digest(GroupName group) {
        return LinkCodec.digest(call(Operation.DIGEST, group, READ_TIMEOUT_MS));
    }

    /** Creates a new snapshot on a primary. */
    public SnapshotManifest createSnapshot(GroupName group) {
        return LinkCodec.manifest(call(Operation.CREATE_SNAPSHOT, group, SNAPSHOT_TIMEOUT_MS));
    }

    /** Returns the manifest of the snapshot that a mirror's replica has downloaded and staged. */
    public SnapshotManifest stagedSnapshot(GroupName group) {
        return LinkCodec.manifest(call(Operation.STAGED_SNAPSHOT, group, READ_TIMEOUT_MS));
    }

    /**
     * Reads a chunk of a snapshot file. The file is identified by its index in the snapshot's
     * manifest.
     */
    public ByteBuffer readFile(
            GroupName group, long snapshotId, int file, long offset, Bandwidth bandwidth) {
        PacketReader response =
                client.call(
                        out ->
                                begin(out, Operation.READ_FILE, group)
                                        .number(snapshotId)
                                        .number(file)
                                        .number(offset)
                                        .number(bandwidth.requestBytes()),
                        READ_TIMEOUT_MS);
        bandwidth.charge(response.wireBytes());
        return response.bytes();
    }

    /** Requests that the primary's master transfer the group to the other site. */
    public DisasterRecovery.Transition switchover(GroupName group) {
        return LinkCodec.transition(call(Operation.SWITCHOVER, group, PROCEDURE_TIMEOUT_MS));
    }

    /** Requests that a site's master promote its site. */
    public DisasterRecovery.Transition failover(GroupName group) {
        return LinkCodec.transition(call(Operation.FAILOVER, group, PROCEDURE_TIMEOUT_MS));
    }

    /** Requests that the mirror's master mark its log as stale. */
    public void reseed(GroupName group) {
        call(Operation.RESEED, group, PROCEDURE_TIMEOUT_MS);
    }

    private PacketReader call(Operation operation, GroupName group, int timeoutMs) {
        return client.call(out -> begin(out, operation, group), timeoutMs);
    }

    private static PacketWriter begin(PacketWriter out, Operation operation, GroupName group) {
        return out.text(operation.name()).text(group.value());
    }
}
