package io.waystation.transport;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports for nodes that start later or restart. They lie below the ephemeral ports, which the kernel
 * gives to any other test as soon as they are unbound.
 */
final class TestPorts {
    private static final int FIRST = 18_000;
    private static final int COUNT = 2_000;
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private TestPorts() {}

    static int next() {
        for (int i = 0; i < COUNT; i++) {
            try (ServerSocket probe = new ServerSocket(FIRST + NEXT.getAndIncrement() % COUNT)) {
                return probe.getLocalPort();
            } catch (IOException inUse) {
                // Another program has this port, so try the next one.
            }
        }
        throw new AssertionError("No port is free from " + FIRST);
    }
}
