package io.waystation.drill.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Ports of 127.0.0.1 that nobody listens on. */
public final class FreePorts {

    /** Above the well-known ones, below those that the kernel gives to outgoing connections. */
    private static final int FIRST = 20_001;

    private static final int LAST = 32_000;
    private static final int TRIES_MAX = 200;

    private FreePorts() {}

    /**
     * The first of so many consecutive free ports, chosen by chance so that two who choose at the
     * same time hardly meet.
     *
     * @throws ClusterException when none is found
     */
    public static int row(int count) {
        for (int i = 0; i < TRIES_MAX; i++) {
            int first = ThreadLocalRandom.current().nextInt(FIRST, LAST - count);
            if (IntStream.range(first, first + count).allMatch(FreePorts::isFree)) {
                return first;
            }
        }
        throw new ClusterException(
                "No " + count + " consecutive free ports between " + FIRST + " and " + LAST);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
