package io.waystation.simulation.cluster;

import io.waystation.internal.call.CallCodec;
import io.waystation.internal.call.PolicyCalls;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Makes a master reclaim the log that it has so far, by sending to another topic and purging it.
 * The store's segments must have 1 MiB. Not thread-safe.
 */
public final class PurgedTraffic {
    private static final String TOPIC = "Purged";
    private static final String BODY = "p".repeat(100 << 10);
    private static final int MESSAGES = 12;

    private final RawClient master;
    private final Path segments;
    private long position = -1;

    /** Creates the traffic for a master with the given store directory. */
    public PurgedTraffic(RawClient master, Path store) {
        this.master = master;
        this.segments = store.resolve("segments");
    }

    /** Does the next step, and returns whether the frames from before the first step are gone. */
    public boolean advance() throws Exception {
        if (position < 0) {
            position = lastSegment();
            sendSegment();
        }
        // The last segment is never rewritten, and only a write starts the next one.
        send("next");
        purge();
        master.applyRetention();
        return SegmentRow.consecutive(Directories.list(segments)).stream()
                .limit(1)
                .anyMatch(first -> SegmentRow.of(first).basePosition() > position);
    }

    private long lastSegment() {
        return Directories.list(segments).stream()
                .mapToLong(path -> SegmentRow.of(path).basePosition())
                .max()
                .orElse(0);
    }

    private void sendSegment() throws Exception {
        for (int i = 0; i < MESSAGES; i++) {
            send(BODY);
        }
    }

    private void send(String body) throws Exception {
        require(master.send(TOPIC, body));
    }

    private void purge() throws Exception {
        RemotingCommand response =
                master.call(
                        RemotingCommand.request(WaystationRequestCode.CALL)
                                .add(WaystationRequestCode.CALL_FIELD, PolicyCalls.PURGE.name())
                                .withBody(
                                        CallCodec.encode(
                                                new PolicyCalls.Purge(
                                                        TOPIC, Long.MAX_VALUE, "", true))));
        response.release();
        require(response);
    }

    private static void require(RemotingCommand response) throws IOException {
        if (response.code() != ResponseCode.SUCCESS) {
            throw new IOException(
                    ResponseCode.describe(response.code()) + ": " + response.remark());
        }
    }
}
