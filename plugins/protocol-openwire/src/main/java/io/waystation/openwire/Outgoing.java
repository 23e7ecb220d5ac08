package io.waystation.openwire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.waystation.openwire.codec.Codec;
import io.waystation.spi.protocol.ProtocolException;

import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConnectionError;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.util.ByteSequence;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Writes commands to the client. Those of one turn of the thread share a write to the socket. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Outgoing {
    private final Channel channel;
    private final Codec codec;
    private long frameBytesMax = Codec.FRAME_BYTES_MAX;
    private boolean isFlushDue;
    private long writtenNs = System.nanoTime();

    Outgoing(Channel channel, Codec codec) {
        this.channel = channel;
        this.codec = codec;
    }

    /** Follows a client that accepts only smaller frames. */
    void limitFrames(long bytes) {
        frameBytesMax = Math.min(frameBytesMax, bytes);
    }

    /** Writes a command, or throws a {@link ProtocolException} if it cannot be encoded. */
    void write(Command command) {
        ByteSequence content =
                command instanceof MessageDispatch dispatch && dispatch.getMessage() != null
                        ? dispatch.getMessage().getContent()
                        : null;
        ByteBuf frame = channel.alloc().ioBuffer(content == null ? 128 : content.length + 512);
        try {
            codec.encode(command, frame);
            if (content != null && frame.readableBytes() - Integer.BYTES > frameBytesMax) {
                throw new IOException("its frame exceeds " + frameBytesMax + " bytes");
            }
        } catch (IOException e) {
            frame.release();
            throw new ProtocolException(
                    ProtocolException.Reason.INVALID,
                    "OpenWire cannot express the message: " + e.getMessage());
        }
        channel.write(frame);
        if (!isFlushDue) {
            isFlushDue = true;
            channel.eventLoop().execute(this::flush);
        }
    }

    /** Sends a message to a consumer. Null ends a pull or a browse. */
    void dispatch(ConsumerInfo consumer, @Nullable Message message) {
        MessageDispatch dispatch = new MessageDispatch();
        dispatch.setConsumerId(consumer.getConsumerId());
        dispatch.setDestination(consumer.getDestination());
        dispatch.setMessage(message);
        dispatch.setRedeliveryCounter(message == null ? 0 : message.getRedeliveryCounter());
        write(dispatch);
    }

    /**
     * Reports a failure for which no call of the application waits. It reaches the {@code
     * ExceptionListener}.
     */
    void report(Exception failure) {
        ConnectionError error = new ConnectionError();
        error.setException(failure);
        write(error);
    }

    /** Closes the socket after what has been written. */
    void close() {
        channel.writeAndFlush(channel.alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
    }

    /** Closes the socket at once. */
    void abort() {
        channel.close();
    }

    void whenWritable(Runnable action) {
        channel.writeAndFlush(channel.alloc().buffer(0))
                .addListener(written -> {
                    if (written.isSuccess()) {
                        action.run();
                    }
                });
    }

    ScheduledFuture<?> schedule(long delayMs, Runnable action) {
        return channel.eventLoop().schedule(action, delayMs, TimeUnit.MILLISECONDS);
    }

    long writtenNs() {
        return writtenNs;
    }

    private void flush() {
        isFlushDue = false;
        writtenNs = System.nanoTime();
        channel.flush();
    }
}
