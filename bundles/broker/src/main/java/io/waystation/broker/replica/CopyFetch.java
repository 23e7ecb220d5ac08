package io.waystation.broker.replica;

import io.waystation.broker.replica.CopyMessage.Ask;
import io.waystation.broker.replica.CopyMessage.Done;
import io.waystation.broker.replica.CopyMessage.Offer;
import io.waystation.broker.replica.CopyMessage.Piece;
import io.waystation.broker.replica.CopyMessage.Read;
import io.waystation.broker.replica.CopyMessage.Refusal;
import io.waystation.broker.replica.CopyMessage.StoreFile;
import io.waystation.spi.NodeId;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.replication.ReplicaTransport;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Copies another node's store, piece by piece. A few pieces are asked for at a time, each again
 * until it has come: connections may break, messages may be lost or damaged. For one thread, which
 * waits for the disk.
 */
final class CopyFetch {
    /** Pieces that are asked for at a time: so much is under way at most. */
    static final int WINDOW_PIECES = 4;

    static final long ASK_AGAIN_NS = TimeUnit.SECONDS.toNanos(2);
    static final long SILENCE_MAX_NS = TimeUnit.SECONDS.toNanos(30);

    /** The other node copies what it cannot link meanwhile. */
    static final long OFFER_MAX_NS = TimeUnit.MINUTES.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(CopyFetch.class);
    private static final int PERCENT_STEP = 10;

    private final NodeId from;
    private final long session;
    private final IncomingStore into;
    private final ReplicaTransport transport;
    private final NodeClock clock;
    private final Map<Place, Long> askedNs = new HashMap<>();
    private @Nullable List<StoreFile> files;
    private Place next = new Place(0, 0);
    private State state = State.UNDER_WAY;
    private String failure = "";
    private long heardNs;
    private long bytes;
    private long bytesDone;
    private long percentTold;

    enum State {
        UNDER_WAY,
        /** All of it is here and durable. */
        WHOLE,
        FAILED
    }

    private record Place(int file, long offset) {}

    CopyFetch(
            NodeId from,
            long session,
            IncomingStore into,
            ReplicaTransport transport,
            NodeClock clock) {
        this.from = from;
        this.session = session;
        this.into = into;
        this.transport = transport;
        this.clock = clock;
        heardNs = clock.monotonicNs();
        send(new Ask(session));
    }

    NodeId from() {
        return from;
    }

    State state() {
        return state;
    }

    /** Why it failed. */
    String failure() {
        return failure;
    }

    void receive(NodeId node, CopyMessage message) {
        if (state != State.UNDER_WAY || !node.equals(from) || message.session() != session) {
            return;
        }
        heardNs = clock.monotonicNs();
        try {
            switch (message) {
                case Offer offer when files == null -> begin(offer.files());
                case Piece piece when files != null -> take(files, piece);
                case Refusal refusal -> fail("it responded: " + refusal.why());
                default -> {}
            }
        } catch (IOException e) {
            fail("the copy cannot be written: " + e.getMessage());
        }
    }

    void tick() {
        if (state != State.UNDER_WAY) {
            return;
        }
        long nowNs = clock.monotonicNs();
        if (nowNs - heardNs > (files == null ? OFFER_MAX_NS : SILENCE_MAX_NS)) {
            fail("the request timed out");
        } else if (files == null) {
            send(new Ask(session));
        } else {
            for (Map.Entry<Place, Long> asked : askedNs.entrySet()) {
                if (nowNs - asked.getValue() >= ASK_AGAIN_NS) {
                    asked.setValue(nowNs);
                    ask(asked.getKey());
                }
            }
        }
    }

    /** The connection is gone: an offer that was under way does not come any more. */
    void disconnected(NodeId node) {
        if (state == State.UNDER_WAY && files == null && node.equals(from)) {
            fail("the connection was lost");
        }
    }

    private void begin(List<StoreFile> offered) throws IOException {
        into.begin(offered);
        files = offered;
        bytes = offered.stream().mapToLong(StoreFile::length).sum();
        LOG.info("Copying {} files, {} bytes, from node {}", offered.size(), bytes, from);
        goOn(offered);
    }

    private void take(List<StoreFile> offered, Piece piece) throws IOException {
        Place place = new Place(piece.file(), piece.offset());
        if (!askedNs.containsKey(place)) {
            return;
        }
        StoreFile file = offered.get(place.file);
        int length = piece.bytes().remaining();
        if (length != Math.min(CopyMessage.PIECE_BYTES, file.length() - place.offset)) {
            fail("unexpected chunk of " + length + " bytes for " + file.path());
            return;
        }
        into.write(file, place.offset, piece.bytes());
        askedNs.remove(place);
        bytesDone += length;
        tellProgress();
        goOn(offered);
    }

    private void tellProgress() {
        long percent = bytesDone * 100 / bytes;
        if (percent >= percentTold + PERCENT_STEP) {
            percentTold = percent - percent % PERCENT_STEP;
            LOG.info("Copied {} % of {} bytes from node {}", percentTold, bytes, from);
        }
    }

    private void goOn(List<StoreFile> offered) throws IOException {
        while (askedNs.size() < WINDOW_PIECES && next.file < offered.size()) {
            Place place = next;
            if (place.offset >= offered.get(place.file).length()) {
                next = new Place(place.file + 1, 0);
            } else {
                next = new Place(place.file, place.offset + CopyMessage.PIECE_BYTES);
                askedNs.put(place, clock.monotonicNs());
                ask(place);
            }
        }
        if (askedNs.isEmpty()) {
            into.force(offered);
            state = State.WHOLE;
            send(new Done(session));
        }
    }

    private void ask(Place place) {
        send(new Read(session, place.file, place.offset));
    }

    private void fail(String why) {
        failure = why;
        state = State.FAILED;
        send(new Done(session));
    }

    /** What is not taken is sent again. */
    private void send(CopyMessage message) {
        transport.send(from, message.encode());
    }
}
