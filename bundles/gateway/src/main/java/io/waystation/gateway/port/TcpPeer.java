package io.waystation.gateway.port;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;

import jdk.net.ExtendedSocketOptions;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Method;
import java.nio.channels.SelectableChannel;

/**
 * Asks Linux whether a client's machine still responds. That is the only sign of life from a client
 * that the node does not read, or that sends no heartbeats. {@code TCP_USER_TIMEOUT} would also end
 * the connection of a client that merely does not read. Stateless.
 */
@SuppressWarnings("restricted")
final class TcpPeer {
    static final int SILENCE_MS = 60_000;

    private static final int PROBE_SECONDS = 15;

    /** One retransmission or probe may be on its way to a peer that is alive. */
    private static final int UNANSWERED_MIN = 2;

    // The option, and the fields of struct tcp_info.
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_INFO = 11;
    private static final int STATE = 0;
    private static final int RETRANSMITS = 2;
    private static final int PROBES = 3;
    private static final int LAST_ACK_RECEIVED_MS = 56;
    private static final int INFO_BYTES = 64;

    private static final byte TCP_CLOSE = 7;
    private static final byte TCP_CLOSE_WAIT = 8;

    private static final MethodHandle GETSOCKOPT =
            Linker.nativeLinker()
                    .downcallHandle(
                            Linker.nativeLinker().defaultLookup().findOrThrow("getsockopt"),
                            FunctionDescriptor.of(
                                    JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));

    private static final Method DESCRIPTOR = descriptorMethod();

    enum State {
        CONNECTED,

        /** The peer has closed its socket, and all of its bytes have arrived. */
        CLOSED,

        /** The peer has discarded its socket, with what it had not transmitted. */
        RESET,

        /** The peer has acknowledged nothing for a minute. */
        VANISHED
    }

    private TcpPeer() {}

    private static Method descriptorMethod() {
        try {
            return Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal");
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The descriptors of sockets cannot be read", e);
        }
    }

    /** Makes the kernel probe the peer while the connection is idle. */
    static void probe(Channel channel) {
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        channel.config()
                .setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), PROBE_SECONDS);
        channel.config()
                .setOption(
                        NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), PROBE_SECONDS);
    }

    /** Returns the state of an open channel's peer. */
    static State stateOf(Channel channel) {
        SelectableChannel socket = ((NioSocketChannel) channel).unsafe().ch();
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) DESCRIPTOR.invoke(socket);
            MemorySegment info = arena.allocate(INFO_BYTES, Integer.BYTES);
            MemorySegment length = arena.allocateFrom(JAVA_INT, INFO_BYTES);
            int result =
                    (int) GETSOCKOPT.invokeExact(descriptor, IPPROTO_TCP, TCP_INFO, info, length);
            return result == 0 ? decode(info) : State.CONNECTED;
        } catch (Throwable e) {
            throw new IllegalStateException("The state of a socket cannot be read", e);
        }
    }

    private static State decode(MemorySegment info) {
        int unanswered = Math.max(info.get(JAVA_BYTE, RETRANSMITS), info.get(JAVA_BYTE, PROBES));
        return switch (info.get(JAVA_BYTE, STATE)) {
            case TCP_CLOSE -> State.RESET;
            case TCP_CLOSE_WAIT -> State.CLOSED;
            default ->
                    unanswered >= UNANSWERED_MIN
                                    && info.get(JAVA_INT, LAST_ACK_RECEIVED_MS) >= SILENCE_MS
                            ? State.VANISHED
                            : State.CONNECTED;
        };
    }
}
