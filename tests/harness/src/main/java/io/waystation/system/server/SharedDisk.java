package io.waystation.system.server;

import io.waystation.drill.cluster.ClusterPlan;

import java.io.File;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Lets node processes pass their tests on a disk that other files fill by up to 90 %. */
public final class SharedDisk {
    /** A node warns at 80 %, and a test needs room below that. */
    private static final int ROOMY_PERCENT = 75;

    private SharedDisk() {}

    /** Returns the settings for a node in an existing directory; none if its disk has room. */
    static Map<String, String> settings(Path directory) {
        File disk = directory.toFile();
        long used = disk.getTotalSpace() - disk.getFreeSpace();
        return used * 100 <= (used + disk.getUsableSpace()) * ROOMY_PERCENT
                ? Map.of()
                : Map.of("broker.retention.diskPercent", "100");
    }

    /** Adds the {@link #settings} to those of a plan, which take precedence. */
    public static ClusterPlan adapt(ClusterPlan plan, Path directory) {
        Map<String, String> all = new HashMap<>(settings(directory));
        all.putAll(plan.settings());
        return new ClusterPlan(plan.nodes(), plan.groups(), plan.strategy(), all, plan.sites());
    }
}
