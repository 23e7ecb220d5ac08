package io.waystation.benchmark;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;

import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * What another JVM on this machine did in a period, according to {@code perf stat} and JMX.
 *
 * @param waits how often a thread blocked, which is also how often one had to be woken
 * @param fsyncs the calls of {@code fdatasync}
 * @param allocatedBytes the allocations on the heap
 */
record ProcessCounts(long waits, long systemCalls, long fsyncs, long allocatedBytes) {
    private static final String SWITCHES = "sched:sched_switch";
    private static final String CALLS = "raw_syscalls:sys_enter";
    private static final String FSYNCS = "syscalls:sys_enter_fdatasync";

    /** Selects switches away from a sleeping thread, as opposed to a preempted one. */
    private static final String SLEEPING = "prev_state & 3";

    /** Connects to the management agent of a JVM, and starts that agent if necessary. */
    @SuppressWarnings("BanJNDI") // The address comes from a JVM that the benchmark has started.
    static JMXConnector connect(long pid) throws IOException, AttachNotSupportedException {
        VirtualMachine jvm = VirtualMachine.attach(Long.toString(pid));
        try {
            return JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()));
        } finally {
            jvm.detach();
        }
    }

    /** Blocks for the period, which is in whole seconds. */
    static ProcessCounts measure(long pid, JMXConnector jvm, Duration period) throws IOException {
        ThreadMXBean threads =
                ManagementFactory.getPlatformMXBean(
                        jvm.getMBeanServerConnection(), ThreadMXBean.class);
        long before = threads.getTotalThreadAllocatedBytes();
        List<String> report = perfStat(pid, period);
        return new ProcessCounts(
                count(report, SWITCHES),
                count(report, CALLS),
                count(report, FSYNCS),
                threads.getTotalThreadAllocatedBytes() - before);
    }

    private static List<String> perfStat(long pid, Duration period) throws IOException {
        Process perf =
                new ProcessBuilder(
                                "perf",
                                "stat",
                                "--field-separator=,",
                                "--pid=" + pid,
                                "--event=" + SWITCHES,
                                "--filter=" + SLEEPING,
                                "--event=" + CALLS + "," + FSYNCS,
                                "sleep",
                                Long.toString(period.toSeconds()))
                        .redirectErrorStream(true)
                        .start();
        try (BufferedReader output = perf.inputReader()) {
            return output.lines().toList();
        }
    }

    private static long count(List<String> report, String event) throws IOException {
        return report.stream()
                .filter(line -> line.matches("\\d+,," + event + ",.*"))
                .mapToLong(line -> Long.parseLong(line.substring(0, line.indexOf(','))))
                .findFirst()
                .orElseThrow(() -> new IOException("perf did not count " + event + ": " + report));
    }
}
