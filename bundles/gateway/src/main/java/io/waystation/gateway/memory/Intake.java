package io.waystation.gateway.memory;

import static io.waystation.gateway.memory.QueueMemory.COPIES;
import static io.waystation.gateway.memory.QueueMemory.SMALL_BYTES;
import static io.waystation.gateway.memory.QueueMemory.WINDOW_BYTES;

import io.netty.channel.Channel;

import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Decides when the node reads from one client and decodes its frames. A client's bytes are first
 * <em>buffered</em>, then <em>unconfirmed</em>, and <em>blocked</em> if they must wait for a
 * destination. Confined to the connection's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class Intake {
    /** The most that one read returns. A frame of that size is decoded without asking the pool. */
    private static final int READ_BYTES_MAX = 64 << 10;

    private static final int SHORT_READ_BYTES_MAX = 8 << 10;

    /** A client that sends less between two ticks is too slow to keep the turn. */
    private static final long TRICKLE_BYTES = 256 << 10;

    private static final long NO_FRAME = -1;

    private final QueueMemory memory;
    private final BooleanSupplier isBackedUp;
    private final Runnable onPauseChanged;
    private final Runnable decodeAgain;
    private final Pool.Account requests;
    private final Pool.Account blocked;
    private final Wakeup wakeup;
    private long bufferedBytes;
    private long unconfirmedBytes;

    /** The copies of the frame that is being handled. */
    private long expansionBytes;

    /** The expansion of the frame that waits to be decoded. */
    private long wantedBytes = NO_FRAME;

    private long bufferedAtTurnBytes;
    private long bufferedAtTickBytes;
    private boolean hasExpandedInTurn;
    private int trickledTicks;
    private int holds;
    private boolean isPaused;

    /**
     * Starts to account for a client.
     *
     * @param isBackedUp whether the client has left too many responses unread
     * @param decodeAgain makes the plugin return to the frame that it was not allowed to decode
     */
    public Intake(
            QueueMemory memory,
            Channel channel,
            BooleanSupplier isBackedUp,
            Runnable onPauseChanged,
            Runnable decodeAgain) {
        this.memory = memory;
        this.onPauseChanged = onPauseChanged;
        this.isBackedUp = isBackedUp;
        this.decodeAgain = decodeAgain;
        wakeup = new Wakeup(channel, this::resume);
        requests = memory.requests.new Account(wakeup);
        blocked = memory.blocked.new Account(wakeup);
    }

    public boolean isPaused() {
        return isPaused;
    }

    /** Returns whether the plugin has a frame that it was not allowed to decode. */
    public boolean isFrameWaiting() {
        return wantedBytes != NO_FRAME;
    }

    /** Returns the limit on the next read, by which each connection can exceed its allowance. */
    public int readBytesMax() {
        return memory.requests.isShort() || memory.blocked.isOverdrawn()
                ? SHORT_READ_BYTES_MAX
                : READ_BYTES_MAX;
    }

    /** Records the bytes that have not been handled yet. Call it after each round of decoding. */
    public void setBuffered(long bytes) {
        requests.add(bytes - bufferedBytes - expansionBytes);
        bufferedBytes = bytes;
        expansionBytes = 0;
        review();
    }

    /** Returns whether the client is in the middle of a large frame. */
    public boolean isInLargeFrame() {
        return bufferedBytes > SMALL_BYTES;
    }

    /** Implements {@link io.waystation.spi.protocol.FrameReader#mayDecode}. */
    public boolean mayDecode(long frameBytes) {
        long copiesBytes = frameBytes > READ_BYTES_MAX ? COPIES * frameBytes : 0;
        requests.add(-expansionBytes);
        expansionBytes = 0;
        if (isFull() || (copiesBytes > 0 && !mayGrow(copiesBytes))) {
            wantedBytes = copiesBytes;
            setPaused(true);
            return false;
        }
        wantedBytes = NO_FRAME;
        hasExpandedInTurn |= copiesBytes > 0;
        expansionBytes = copiesBytes;
        requests.add(copiesBytes);
        return true;
    }

    /** Implements {@link io.waystation.spi.protocol.FrameReader#pauseUntil}. */
    public void pauseUntil(CompletionStage<?> stage) {
        holds++;
        stage.whenComplete((_, _) -> {
            holds--;
            wakeup.run();
        });
    }

    /** Accounts for a send or call that has been decoded already. Negative bytes are returned. */
    public void add(long bytes, boolean isBlocked) {
        (isBlocked ? blocked : requests).add(bytes);
        unconfirmedBytes += isBlocked ? 0 : bytes;
        reviewSoon();
    }

    /** Returns whether a send can wait in memory without bringing the connection near a pause. */
    public boolean hasRoomToBlock(long bytes) {
        return blocked.bytes() + bytes <= sendWindowBytes();
    }

    public boolean isBlockedMemoryShort() {
        return memory.blocked.isShort();
    }

    /** Returns whether something that cannot wait elsewhere may count as blocked. */
    public boolean mayBlock(long bytes) {
        return bytes <= SMALL_BYTES || !memory.blocked.isOverdrawn();
    }

    /** Implements {@link io.waystation.spi.protocol.queue.QueueConnection#sendWindowBytes}. */
    public long sendWindowBytes() {
        return Math.min(memory.blockedShareBytes(), memory.blockedBytesMax()) / 2;
    }

    /** Resumes reading after the current task, if what has paused it may have changed. */
    public void reviewSoon() {
        if (isPaused || requests.hasTurn()) {
            wakeup.run();
        }
    }

    /**
     * Passes the turn on if the client trickles its frame, unless that would overdraw the pool
     * without bound. Call it once a second.
     *
     * @return for how many calls the client has kept others waiting in that way
     */
    public int tick() {
        boolean isTrickling =
                requests.hasTurn()
                        && unconfirmedBytes <= SMALL_BYTES
                        && Math.abs(bufferedBytes - bufferedAtTickBytes) < TRICKLE_BYTES
                        && memory.requests.hasWaiters();
        bufferedAtTickBytes = bufferedBytes;
        if (isTrickling && !memory.requests.isOverdrawn()) {
            requests.leave();
            wakeup.run();
        } else if (isTrickling) {
            trickledTicks++;
        }
        reviewSoon();
        return requests.hasTurn() ? trickledTicks : 0;
    }

    /** Forgets the incomplete frame, because the socket has closed. */
    public void endReading() {
        wantedBytes = NO_FRAME;
        setBuffered(0);
    }

    /** Returns all memory. */
    public void close() {
        requests.close();
        blocked.close();
    }

    private void resume() {
        if (review() && wantedBytes != NO_FRAME) {
            wantedBytes = NO_FRAME;
            decodeAgain.run();
            review();
        }
    }

    /**
     * Returns whether the client may proceed. It stays paused until its waiting frame is handled.
     */
    private boolean review() {
        boolean isFull = isFull();
        if (requests.hasTurn() ? isTurnOver() : isFull || !needsMemory()) {
            requests.leave();
            isFull = isFull();
        }
        boolean mayProceed = !isFull && (!needsMemory() || mayGrow(Math.max(0, wantedBytes)));
        setPaused(!mayProceed || wantedBytes != NO_FRAME);
        if (mayProceed && wantedBytes != NO_FRAME) {
            wakeup.run();
        }
        return mayProceed;
    }

    private boolean needsMemory() {
        return wantedBytes == NO_FRAME ? isInLargeFrame() : wantedBytes > 0;
    }

    /** A turn lasts until one large frame has been stored, or has moved to the blocked pool. */
    private boolean isTurnOver() {
        return unconfirmedBytes <= SMALL_BYTES
                && expansionBytes == 0
                && ((!isInLargeFrame() && wantedBytes <= 0)
                        || (hasExpandedInTurn
                                && bufferedBytes <= bufferedAtTurnBytes + READ_BYTES_MAX));
    }

    private boolean mayGrow(long bytes) {
        if (!requests.hasTurn()) {
            bufferedAtTurnBytes = bufferedBytes;
            hasExpandedInTurn = false;
            trickledTicks = 0;
        }
        return requests.mayGrow(bytes);
    }

    /** Returns whether the connection must wait for something of its own. */
    private boolean isFull() {
        if (holds > 0) {
            return true;
        } else if (requests.hasTurn()) {
            // Others wait for this frame, so only the frame before it may delay it.
            return unconfirmedBytes > SMALL_BYTES;
        }
        long blockedMax = memory.blockedBytesMax();
        long window = Math.min(blockedMax, memory.requests.isShort() ? SMALL_BYTES : WINDOW_BYTES);
        return unconfirmedBytes > window
                || blocked.bytes() > blockedMax
                || isBackedUp.getAsBoolean();
    }

    private void setPaused(boolean pauses) {
        if (isPaused != pauses) {
            isPaused = pauses;
            onPauseChanged.run();
        }
    }
}
