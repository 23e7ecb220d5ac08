package io.waystation.benchmark;

/** The workload of a measurement. */
enum Mode {
    SYNC_1("synchronous send, 1 thread", true),
    SYNC_16("synchronous send, 16 threads", true),
    SYNC_64("synchronous send, 64 threads", true),
    PIPELINED("pipelined send, 1024 in flight", true),
    BATCH_32("synchronous send of batches of 32", true),
    CONSUME("consume from a backlog", false),
    LATENCY("end to end at a fixed rate", false);

    private final String title;
    private final boolean sending;

    Mode(String title, boolean sending) {
        this.title = title;
        this.sending = sending;
    }

    String title() {
        return title;
    }

    boolean sending() {
        return sending;
    }

    /** Returns the number of threads that send synchronously. */
    int threads() {
        return switch (this) {
            case SYNC_16 -> 16;
            case SYNC_64 -> 64;
            default -> 1;
        };
    }
}
