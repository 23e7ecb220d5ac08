package io.waystation.gateway.memory;

import static io.waystation.gateway.memory.QueueMemory.COPIES;
import static io.waystation.gateway.memory.QueueMemory.SMALL_BYTES;
import static io.waystation.gateway.memory.QueueMemory.WINDOW_BYTES;

import io.netty.channel.Channel;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Decides when one client is given its next message. That is only as fast as it reads, so a slow
 * reader need not be closed. Confined to the connection's thread.
 */
public final class Outflow {
    private final QueueMemory memory;
    private final Pool.Account responses;
    private final Wakeup wakeup;
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private long unsentBytes;
    private long pluginBytes;
    private long fetchedBytes;

    /** The unsent bytes up to the end of the latest message. */
    private long deliveredBytes;

    private int consumers;
    private boolean isOpen;

    private record Waiter(long bodyBytes, CompletableFuture<Void> room) {}

    public Outflow(QueueMemory memory, Channel channel) {
        this.memory = memory;
        wakeup = new Wakeup(channel, this::serveWaiters);
        responses = memory.responses.new Account(wakeup);
    }

    /** Counts the connection among those that share the memory, because it has logged in. */
    public void open() {
        isOpen = true;
        memory.connections.incrementAndGet();
    }

    /** Counts consumers that are opened or, if negative, closed. */
    public void addConsumers(int delta) {
        if (isOpen) {
            consumers += delta;
            memory.consumers.addAndGet(delta);
        }
    }

    /** Returns the byte credit of each consumer. */
    public long consumerWindowBytes() {
        return memory.consumerShareBytes();
    }

    /** Accounts for messages that have come from the master, and wait for their turn. */
    public void addArrived(long bytes) {
        responses.add(bytes);
    }

    /** Accounts for messages that the plugin cannot write yet. */
    public void addHeldByPlugin(long bytes) {
        pluginBytes += bytes;
        add(bytes);
    }

    /** Accounts for bytes that the socket has not taken yet. */
    public void addUnsent(long bytes) {
        unsentBytes += bytes;
        deliveredBytes = Math.min(deliveredBytes, unsentBytes);
        add(bytes);
    }

    /** Notes that the plugin has just been given a message. */
    public void noteDelivery() {
        deliveredBytes = unsentBytes;
    }

    /**
     * Returns whether too many responses are unread. Messages do not count: a client may have to
     * send before it reads the next one.
     */
    public boolean isBackedUp() {
        return unsentBytes - deliveredBytes > windowBytes();
    }

    /**
     * Gets a message once there is room for it.
     *
     * @param bodyBytes the size of the body that must be read from the master; 0 if it is here
     */
    public <T> CompletableFuture<T> whenRoom(long bodyBytes, Supplier<CompletableFuture<T>> fetch) {
        if (bodyBytes == 0 && hasWindow()) {
            return fetch.get();
        }
        Waiter waiter = new Waiter(bodyBytes, new CompletableFuture<>());
        CompletableFuture<T> message = waiter.room.thenCompose(_ -> fetch.get());
        waiters.add(waiter);
        wakeup.run();
        return message.whenComplete((_, _) -> addFetched(-COPIES * bodyBytes));
    }

    /**
     * Passes the turn on if the client is slow to read its message, unless that would overdraw the
     * pool without bound. Call it once a second.
     */
    public void tick() {
        if (responses.hasTurn() && fetchedBytes == 0 && !memory.responses.isOverdrawn()) {
            responses.leave();
        }
        add(0);
    }

    /** Returns all memory. Messages that wait for room are never fetched. */
    public void close() {
        addConsumers(-consumers);
        if (isOpen) {
            isOpen = false;
            memory.connections.decrementAndGet();
        }
        waiters.clear();
        responses.close();
    }

    private void addFetched(long bytes) {
        fetchedBytes += bytes;
        add(bytes);
    }

    private void add(long bytes) {
        responses.add(bytes);
        if (bytes <= 0 && (responses.hasTurn() || !waiters.isEmpty())) {
            wakeup.run();
        }
    }

    private void serveWaiters() {
        if (responses.hasTurn() ? unreadBytes() < SMALL_BYTES : !hasWindow()) {
            responses.leave();
        }
        while (!waiters.isEmpty() && hasWindow() && hasRoomFor(waiters.element().bodyBytes)) {
            Waiter next = waiters.remove();
            addFetched(COPIES * next.bodyBytes);
            next.room.complete(null);
        }
    }

    private boolean hasRoomFor(long bodyBytes) {
        return bodyBytes <= SMALL_BYTES || responses.mayGrow(COPIES * bodyBytes);
    }

    private boolean hasWindow() {
        return unreadBytes() < windowBytes();
    }

    private long unreadBytes() {
        return unsentBytes + pluginBytes + fetchedBytes;
    }

    private long windowBytes() {
        return responses.hasTurn() || memory.responses.isShort() ? SMALL_BYTES : WINDOW_BYTES / 2;
    }
}
