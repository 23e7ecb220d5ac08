package io.waystation.benchmark.compare;

import io.waystation.benchmark.load.Outcome;

/**
 * One measured turn of one side. CPU times are in seconds.
 *
 * @param seconds the period of the CPU times, which includes the start of any consumers
 * @param busiestCpu that of the server process that used most, normally the master
 * @param restingCpu that of the other side's servers, which had no load
 * @param rssAnonMiB that of all servers at the end of the turn, like {@code threads}
 */
record Turn(
        Outcome outcome,
        double seconds,
        double serversCpu,
        double busiestCpu,
        double clientCpu,
        double restingCpu,
        double rssAnonMiB,
        long threads) {
    double microsPerMessage(double cpuSeconds) {
        return cpuSeconds * 1e6 / outcome.acknowledged();
    }

    double corePercent(double cpuSeconds) {
        return cpuSeconds * 100 / seconds;
    }
}
