package io.waystation.drill;

import java.util.stream.IntStream;

/** Keeps every core of the machine busy until it is closed. */
final class CpuLoad implements AutoCloseable {

    private volatile boolean closed;

    CpuLoad() {
        IntStream.range(0, Runtime.getRuntime().availableProcessors())
                .forEach(core ->
                        Thread.ofPlatform().daemon().name("busy " + core).start(this::spin));
    }

    private void spin() {
        while (!closed) {
            Thread.onSpinWait();
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
