package io.waystation.wire.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.waystation.wire.FrameCodec;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.net.PendingCalls.PendingCall;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * The outbound half of a {@link Connection}. It writes commands in batches on the I/O thread, or a
 * few small ones on their sender's thread. Unless stated otherwise, methods run on the I/O thread.
 */
final class FrameSender {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingChannel.class);
    private static final int USUAL_HEADER_BYTES = 512;

    /** More commands are left to the I/O thread, so that their sender can start its next batch. */
    private static final int DIRECT_COMMANDS_MAX = 16;

    private final Connection connection;
    private final Channel channel;
    private final EventLoop loop;
    private final RemotingOptions options;
    private final PendingCalls calls;
    private final WriteBatch batch;
    private final Outbox outbox;
    private final AtomicInteger queuedRequests = new AtomicInteger();
    private volatile boolean isPlaintext;

    FrameSender(
            Connection connection,
            Channel channel,
            RemotingOptions options,
            PendingCalls calls,
            WriteBatch batch) {
        this.connection = connection;
        this.channel = channel;
        this.options = options;
        this.calls = calls;
        this.batch = batch;
        loop = channel.eventLoop();
        outbox = Outbox.of(loop);
    }

    /** Permits direct writes, which would bypass a TLS handler. */
    void declarePlaintext() {
        isPlaintext = true;
    }

    /** Passes a command to the outbox. Thread-safe. */
    void enqueue(RemotingCommand command, @Nullable PendingCall call) {
        connection.flow().addResponseBytes(command.bodyLength());
        if (!command.isResponse()) {
            queuedRequests.incrementAndGet();
        }
        outbox.add(new Outgoing(this, command, call));
    }

    /**
     * Returns whether a command is a request that must follow others through the outbox. A JMS
     * master refuses a request that a later one has overtaken. Responses need no order.
     */
    boolean wouldOvertake(RemotingCommand command) {
        return !command.isResponse() && queuedRequests.get() > 0;
    }

    private void dequeued(RemotingCommand command) {
        if (!command.isResponse()) {
            queuedRequests.decrementAndGet();
        }
    }

    /** Like {@link #write}, for a command from the outbox. */
    boolean writeQueued(Outgoing outgoing) {
        dequeued(outgoing.command);
        int queuedBytes = outgoing.command.bodyLength();
        boolean needsFlush = write(outgoing.command, outgoing.call);
        connection.flow().addResponseBytes(-queuedBytes);
        return needsFlush;
    }

    /** Adds a command to the write batch. Returns whether the connection now has data to flush. */
    boolean write(RemotingCommand command, @Nullable PendingCall call) {
        connection.enforceTls();
        if (!connection.isOpen()) {
            drop(command, call);
            return false;
        }
        register(command, call);
        try {
            batch.add(command);
        } catch (IllegalArgumentException e) {
            refuseOversized(command, call, e);
        }
        checkBacklog();
        return connection.isOpen();
    }

    /**
     * Writes the outbox's commands on their sender's thread, if they are few, small and all for
     * this connection, and it is otherwise idle. Thread-safe.
     *
     * @param claim empties the outbox, unless another command has been added meanwhile
     * @return false if the commands are still in the outbox
     */
    boolean writeDirectly(Outgoing newest, BooleanSupplier claim) {
        DirectWriter direct = batch.directWriter();
        if (!permitsDirectWrites() || !suitDirectWrite(newest) || !direct.tryBegin()) {
            return false;
        }
        try {
            boolean isClaimed = claim.getAsBoolean();
            if (isClaimed && !direct.write(encodeAll(newest))) {
                flushAfter(batch::takeOverSocket);
            }
            return isClaimed;
        } catch (IOException e) {
            connection.onLoop(() -> channel.pipeline().fireExceptionCaught(e));
            return true;
        } finally {
            direct.end();
        }
    }

    private ByteBuf encodeAll(Outgoing newest) {
        ByteBuf frames = Unpooled.buffer(USUAL_HEADER_BYTES + newest.command.bodyLength());
        for (Outgoing each = Outgoing.oldestFirst(newest); each != null; each = each.next) {
            encode(each.command, each.call, frames);
        }
        return frames;
    }

    private void encode(RemotingCommand command, @Nullable PendingCall call, ByteBuf frames) {
        dequeued(command);
        connection.flow().addResponseBytes(-command.bodyLength());
        register(command, call);
        try {
            FrameCodec.encode(command, frames);
            command.release();
        } catch (IllegalArgumentException e) {
            flushAfter(() -> refuseOversized(command, call, e));
        }
    }

    private boolean permitsDirectWrites() {
        return DirectWriter.IS_SAFE
                && isPlaintext
                && options.tlsMode() != TlsMode.ENFORCING
                && !loop.inEventLoop();
    }

    private boolean suitDirectWrite(Outgoing newest) {
        int count = 0;
        for (Outgoing each = newest; each != null; each = each.next) {
            if (++count > DIRECT_COMMANDS_MAX
                    || each.sender != this
                    || each.command.bodyLength() > WriteBatch.COPIED_BODY_BYTES_MAX
                    // Concurrent calls gain more from sharing a write.
                    || (each.call != null && !calls.hasSingleCall())) {
                return false;
            }
        }
        return true;
    }

    private void flushAfter(Runnable task) {
        connection.onLoop(() -> {
            task.run();
            flush();
        });
    }

    private void register(RemotingCommand command, @Nullable PendingCall call) {
        if (call != null) {
            command.withOpaque(calls.add(call));
        }
    }

    private void refuseOversized(
            RemotingCommand command, @Nullable PendingCall call, IllegalArgumentException e) {
        LOG.error("not sent to {}: {}", connection.remoteAddress(), e.getMessage());
        command.release();
        if (call != null) {
            calls.remove(command.opaque());
            call.future.completeExceptionally(
                    new WireException(
                            ResponseCode.MESSAGE_ILLEGAL, String.valueOf(e.getMessage())));
        } else if (command.isResponse() && connection.isOpen()) {
            batch.add(command.response(ResponseCode.SYSTEM_ERROR, "the response is too long"));
        }
    }

    /** Releases an unsent command and fails its call. Thread-safe. */
    static void drop(RemotingCommand command, @Nullable PendingCall call) {
        command.release();
        if (call != null) {
            call.fail(CallException.Reason.CLOSED, "connection closed");
        }
    }

    void flush() {
        if (connection.isOpen()) {
            batch.flush();
            checkBacklog();
        }
    }

    private void checkBacklog() {
        // Check the unsent backlog only on an open channel, because Netty reports an unlimited
        // backlog for a closed one.
        if (channel.isOpen()
                && !channel.isWritable()
                && channel.bytesBeforeWritable() > options.writeLimitBytes()) {
            connection.reject(
                    "more than " + options.writeLimitBytes() + " bytes of responses are unread");
        }
    }

    /** Discards unwritten data. Afterwards no thread registers a call. */
    void close() {
        batch.release();
    }
}
