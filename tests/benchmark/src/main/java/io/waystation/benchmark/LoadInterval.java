package io.waystation.benchmark;

import io.waystation.benchmark.load.Outcome;
import io.waystation.system.server.ProcessCost;

import java.util.Locale;
import java.util.function.Supplier;

/**
 * One interval of load and its cost to all measured processes together, as a row of a Markdown
 * table. Memory and threads are those at the end of the interval.
 */
record LoadInterval(
        Outcome outcome,
        double cpuSeconds,
        double rssAnonMiB,
        long threads,
        double diskReadMiB,
        double stealPercent) {

    static LoadInterval measure(ProcessCost cost, Supplier<Outcome> load) {
        double cpuBefore = cost.cpuSeconds();
        double readBefore = cost.diskReadMiB();
        StealTime stealBefore = StealTime.now();
        Outcome outcome = load.get();
        return new LoadInterval(
                outcome,
                cost.cpuSeconds() - cpuBefore,
                cost.rssAnonMiB(),
                cost.threads(),
                cost.diskReadMiB() - readBefore,
                StealTime.now().percentSince(stealBefore));
    }

    static void printHeader(String title) {
        System.out.printf(
                "%n| %s | msg/s | CPU per message, us | p99, ms | longest, ms | failed | RssAnon,"
                        + " MiB | threads | read from disk, MiB | steal, percent |%n%s|%n",
                title, "|---".repeat(10));
    }

    void print(String label) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %.0f | %.0f | %.1f | %.0f | %d | %.0f | %d | %.0f | %.0f |%n",
                label,
                outcome.perSecond(),
                cpuSeconds / outcome.acknowledged() * 1e6,
                outcome.latencyMs(99),
                outcome.latencyMs(100),
                outcome.failed(),
                rssAnonMiB,
                threads,
                diskReadMiB,
                stealPercent);
    }
}
