package io.waystation.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.ByteToMessageDecoder;

import java.util.function.Consumer;

/**
 * Collects a client's bytes until its plugin has consumed them. Confined to the connection's
 * thread.
 */
final class FrameBuffer {
    private final ByteBufAllocator allocator;
    private final Consumer<ByteBuf> decoder;
    private ByteBuf buffer = Unpooled.EMPTY_BUFFER;
    private long pluginBytes;

    FrameBuffer(ByteBufAllocator allocator, Consumer<ByteBuf> decoder) {
        this.allocator = allocator;
        this.decoder = decoder;
    }

    /** Returns the bytes that are here, and those of incomplete frames that the plugin keeps. */
    long bytes() {
        return buffer.readableBytes() + pluginBytes;
    }

    void addPluginBytes(long delta) {
        pluginBytes += delta;
    }

    /** Takes over what was read. */
    void append(ByteBuf bytes) {
        buffer = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, buffer, bytes);
    }

    /** Lets the plugin consume what it can. The plugin may close the connection meanwhile. */
    void decode() {
        ByteBuf offered = buffer.retain();
        try {
            decoder.accept(offered);
        } finally {
            offered.release();
        }
        if (!buffer.isReadable()) {
            release();
        } else if (buffer.readableBytes() < buffer.capacity() / 4) {
            // A few bytes must not keep the memory of a large frame.
            ByteBuf rest = allocator.ioBuffer(buffer.readableBytes()).writeBytes(buffer);
            buffer.release();
            buffer = rest;
        } else {
            buffer.discardSomeReadBytes();
        }
    }

    void release() {
        buffer.release();
        buffer = Unpooled.EMPTY_BUFFER;
    }
}
