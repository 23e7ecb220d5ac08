package io.waystation.drlink.protocol;

import io.waystation.drlink.net.LinkClient;
import io.waystation.drlink.net.LinkStream;
import io.waystation.drlink.net.PacketReader;
import io.waystation.drlink.net.PacketWriter;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.spi.GroupName;

/**
 * The packets of {@link Operation#STREAM}. The mirror sends a {@link Request}, and the response is
 * a {@link LogSource.Read}. If its match is {@code PREFIX}, the primary continues to send reads,
 * and the mirror sends {@link Feedback}. Neither waits for the other, and each sends a packet at
 * least every {@link #HEARTBEAT_MS}. Threads and failures are as described for {@link LinkStream}.
 */
public record RecordStream(LinkStream connection) implements AutoCloseable {
    /** The longest time between two packets of a healthy sender. */
    public static final int HEARTBEAT_MS = 100;

    /** The first read may come from a cold disk, over a link of unknown latency. */
    private static final int START_TIMEOUT_MS = 15_000;

    /** The silence after which the primary releases the connection. */
    private static final int FEEDBACK_TIMEOUT_MS = 15_000;

    /**
     * The mirror's progress and flow control.
     *
     * @param committed the end of the records that the mirror site has committed
     * @param bytesLimit the primary sends another record only while the {@link LogPoint#bytes} of
     *     the last one that it has sent is below this limit
     */
    public record Feedback(LogPoint committed, long bytesLimit) {
        void put(PacketWriter out) {
            LinkCodec.putPoint(out, committed);
            out.number(bytesLimit);
        }

        static Feedback of(PacketReader in) {
            return new Feedback(LinkCodec.point(in), in.number());
        }
    }

    /**
     * A request for the records that follow the mirror's committed log.
     *
     * @param logId the id of the mirror's log
     * @param epoch the number of the mirror's site epoch
     */
    public record Request(long logId, int epoch, Feedback start) {
        /** Decodes the fields that follow the operation and the group. */
        public static Request of(PacketReader in) {
            return new Request(in.number(), in.integer(), Feedback.of(in));
        }

        /** Returns whether the mirror has the same log and is in the given epoch. */
        public boolean isIn(SiteEpoch other) {
            return other.isLinked() && other.logId() == logId && other.number() == epoch;
        }
    }

    /** Connects a {@linkplain LinkClient#newStream new stream}, and returns the first read. */
    public LogSource.Read start(
            LinkClient client, GroupName group, Request request, Bandwidth bandwidth) {
        return charged(
                client.start(
                        connection,
                        out ->
                                request.start.put(
                                        out.text(Operation.STREAM.name())
                                                .text(group.value())
                                                .number(request.logId)
                                                .number(request.epoch)),
                        START_TIMEOUT_MS),
                bandwidth);
    }

    /** Sends records to the mirror; a read without records is a heartbeat. */
    public void sendRead(LogSource.Read read) {
        connection.send(out -> LinkCodec.putRead(out, read));
    }

    /** Receives the primary's next read, and fails if no data arrives for the given time. */
    public LogSource.Read receiveRead(Bandwidth bandwidth, int silenceMs) {
        return charged(connection.receive(silenceMs), bandwidth);
    }

    /** Sends the mirror's progress to the primary. */
    public void sendFeedback(Feedback feedback) {
        connection.send(feedback::put);
    }

    /** Receives the mirror's progress. */
    public Feedback receiveFeedback() {
        return Feedback.of(connection.receive(FEEDBACK_TIMEOUT_MS));
    }

    private static LogSource.Read charged(PacketReader packet, Bandwidth bandwidth) {
        LogSource.Read read = LinkCodec.read(packet);
        // Heartbeats are exempt, because they alone could exhaust a very low limit.
        if (!read.records().isEmpty()) {
            bandwidth.charge(packet.wireBytes());
        }
        return read;
    }

    @Override
    public void close() {
        connection.close();
    }
}
