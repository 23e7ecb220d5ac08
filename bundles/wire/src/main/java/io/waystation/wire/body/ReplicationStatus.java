package io.waystation.wire.body;

import java.util.List;

/** The response body of GET_BROKER_HA_STATUS: the replication progress of a master or slave. */
public final class ReplicationStatus {

    private ReplicationStatus() {}

    /** The replication progress of one slave, as its master reports it. */
    public static final class Follower {
        private final String address;
        private final long offset;
        private final long bytesPerSecond;
        private final boolean inSync;

        /**
         * Creates a slave entry.
         *
         * @param address the {@code host:port} of the slave's broker
         * @param offset the log position that the slave has acknowledged
         */
        public Follower(String address, long offset, long bytesPerSecond, boolean inSync) {
            this.address = address;
            this.offset = offset;
            this.bytesPerSecond = bytesPerSecond;
            this.inSync = inSync;
        }
    }

    /**
     * Encodes a master's response.
     *
     * @param maxOffset the end of the master's log
     */
    public static byte[] encodeMaster(long maxOffset, List<Follower> followers) {
        long inSync = followers.stream().filter(follower -> follower.inSync).count();
        return JsonWriter.object(out ->
                out.field("master", true)
                        .field("masterCommitLogMaxOffset", maxOffset)
                        .field("inSyncSlaveNums", inSync)
                        .objects(
                                "haConnectionInfo",
                                followers,
                                (follower, each) ->
                                        each.field("addr", follower.address)
                                                .field("slaveAckOffset", follower.offset)
                                                .field("diff", maxOffset - follower.offset)
                                                .field("inSync", follower.inSync)
                                                .field(
                                                        "transferredByteInSecond",
                                                        follower.bytesPerSecond)
                                                .field("transferFromWhere", follower.offset)));
    }

    /**
     * Encodes a slave's response.
     *
     * @param master the {@code host:port} of the master's broker; empty if it is unknown
     * @param maxOffset the end of the slave's log
     * @param committedOffset the commit position received from the master
     * @param lastTimeMs the time at which the master wrote the newest received batch
     */
    public static byte[] encodeSlave(
            String master,
            long maxOffset,
            long committedOffset,
            long bytesPerSecond,
            long lastTimeMs) {
        return JsonWriter.object(out ->
                out.field("master", false)
                        .object(
                                "haClientRuntimeInfo",
                                in ->
                                        in.field("masterAddr", master)
                                                .field("maxOffset", maxOffset)
                                                .field("masterFlushOffset", committedOffset)
                                                .field("transferredByteInSecond", bytesPerSecond)
                                                .field("lastReadTimestamp", lastTimeMs)
                                                .field("lastWriteTimestamp", lastTimeMs)
                                                .field("activated", !master.isEmpty())));
    }
}
