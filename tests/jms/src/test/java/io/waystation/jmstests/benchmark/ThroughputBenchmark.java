package io.waystation.jmstests.benchmark;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.jmstests.cluster.TestCluster;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;

import javax.jms.ConnectionFactory;

/**
 * Runs the same JMS workloads alternately against Artemis and a Waystation node, and prints a table
 * of results for each round.
 */
final class ThroughputBenchmark {
    private static final Duration DURATION = Duration.ofSeconds(Long.getLong("seconds", 5));
    private static final int ROUNDS = Integer.getInteger("rounds", 4);

    private record Result(double perSecond, double cpuMicros) {}

    private ThroughputBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        try (ArtemisProcess artemis = new ArtemisProcess();
                TestCluster node = new TestCluster(1, 1, ClusterPlan.SINGLE, true)) {
            ConnectionFactory factory = new WaystationConnectionFactory(node.url());
            long pid = node.nodes().status().nodes().getFirst().pid();
            for (int round = 1; round <= ROUNDS; round++) {
                print(round, run(artemis.factory(), artemis.pid()), run(factory, pid));
            }
        }
    }

    private static Map<String, Result> run(ConnectionFactory factory, long pid) throws Exception {
        Map<String, Result> results = new LinkedHashMap<>();
        for (Workload workload : Workload.values()) {
            long[] sent = {0};
            results.put(
                    workload.name(),
                    measure(pid, () -> sent[0] = workload.send(factory, DURATION)));
            int batchSize =
                    switch (workload) {
                        case SEND_1 -> 1;
                        case SEND_TRANSACTED_10 -> 10;
                        case SEND_16 -> 100;
                    };
            results.put(
                    "RECEIVE_TRANSACTED_" + batchSize,
                    measure(
                            pid,
                            () -> Workload.receive(factory, workload.name(), sent[0], batchSize)));
        }
        return results;
    }

    private static Result measure(long pid, Callable<Long> load) throws Exception {
        long startCpuNs = cpuNs(pid);
        long startNs = System.nanoTime();
        long messages = load.call();
        return new Result(
                messages * 1e9 / (System.nanoTime() - startNs),
                (cpuNs(pid) - startCpuNs) / 1e3 / messages);
    }

    private static long cpuNs(long pid) {
        return ProcessHandle.of(pid)
                .orElseThrow()
                .info()
                .totalCpuDuration()
                .orElseThrow()
                .toNanos();
    }

    private static void print(int round, Map<String, Result> artemis, Map<String, Result> node) {
        System.out.printf(
                "%n| round %d | Artemis msg/s | Waystation | ratio | broker CPU, us | ratio |%n",
                round);
        System.out.println("|---|---|---|---|---|---|");
        artemis.forEach(
                (name, theirs) -> {
                    Result ours = node.get(name);
                    System.out.printf(
                            "| %s | %,.0f | %,.0f | %.2f | %.0f / %.0f | %.2f |%n",
                            name,
                            theirs.perSecond,
                            ours.perSecond,
                            ours.perSecond / theirs.perSecond,
                            theirs.cpuMicros,
                            ours.cpuMicros,
                            ours.cpuMicros / theirs.cpuMicros);
                });
    }
}
