package io.waystation.system.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.Locations;
import io.waystation.system.server.Prerequisites;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Evaluates the shipped alert rules with Prometheus's own tool. */
@Tag("full")
@Tag("node")
final class AlertRulesTest {
    private static final Path PROMTOOL = Path.of("/usr/bin/promtool");

    /** One of two nodes leaves service discovery after 10 minutes, and the other after 20. */
    private static final String CASES =
            """
            rule_files: ["%s"]
            tests:
              - interval: 1m
                input_series:
                  - {series: 'up{job="waystation", instance="a"}', values: 1x20 stale}
                  - {series: 'waystation_cluster_nodes{instance="a"}', values: 2x20 stale}
                  - {series: 'up{job="waystation", instance="b"}', values: 1x10 stale}
                promql_expr_test:
                  - {expr: 'ALERTS', eval_time: 9m, exp_samples: []}
                  - expr: 'count by (alertname) (ALERTS{alertstate="firing", severity="critical"})'
                    eval_time: 16m
                    exp_samples: [{labels: '{alertname="WaystationNodeMissing"}', value: 1}]
                  - expr: 'group by (alertname) (ALERTS{alertstate="firing", severity="critical"})'
                    eval_time: 26m
                    exp_samples: [{labels: '{alertname="WaystationClusterMissing"}', value: 1}]
            """;

    @Test
    void aNodeThatLeavesServiceDiscoveryIsCriticalAndSoAreAll(@TempDir Path directory)
            throws Exception {
        Prerequisites.require(Files.isExecutable(PROMTOOL), "install the package prometheus");
        Path rules = Locations.root().resolve("appliance-config/monitoring/alerts.yml");
        Path cases = Files.writeString(directory.resolve("cases.yml"), CASES.formatted(rules));
        Process tool =
                new ProcessBuilder(PROMTOOL.toString(), "test", "rules", cases.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, tool.waitFor(), output);
    }
}
