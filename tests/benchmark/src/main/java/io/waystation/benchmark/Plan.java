package io.waystation.benchmark;

import java.time.Duration;

/**
 * The durations and message counts of a benchmark run.
 *
 * @param rounds the number of repetitions; the servers alternate within a round
 * @param settle the duration of the unmeasured load after a server starts
 * @param warmUp the duration of the warm-up before each measurement, with the same workload
 * @param measured the duration of a measurement
 * @param consumed the number of messages to consume from a backlog
 * @param ratePerSecond the send rate of the end-to-end latency measurement
 * @param idle the duration of the idle CPU measurement
 * @param backlog the number of stored messages when a killed server restarts
 */
record Plan(
        int rounds,
        Duration settle,
        Duration warmUp,
        Duration measured,
        int consumed,
        int ratePerSecond,
        Duration idle,
        int backlog) {

    static Plan full() {
        return new Plan(
                3,
                Duration.ofSeconds(60),
                Duration.ofSeconds(5),
                Duration.ofSeconds(10),
                400_000,
                2_000,
                Duration.ofSeconds(30),
                1_000_000);
    }

    /** Returns a short plan for smoke tests. Its results are not meaningful as measurements. */
    static Plan quick() {
        return new Plan(
                1,
                Duration.ofSeconds(2),
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                20_000,
                500,
                Duration.ofSeconds(3),
                20_000);
    }

    Plan rounds(int newRounds) {
        return new Plan(
                newRounds, settle, warmUp, measured, consumed, ratePerSecond, idle, backlog);
    }
}
