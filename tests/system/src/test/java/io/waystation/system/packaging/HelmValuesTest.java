package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.Prerequisites;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Renders the chart, and checks Helm's conventions. */
@Tag("full")
@Tag("packages")
final class HelmValuesTest {
    private static final String CHART = "appliance-config/helm/waystation";

    @Test
    void everyObjectNamesItsNamespace() throws Exception {
        String objects = render(CHART, "--namespace other --set serviceMonitor.enabled=true");
        assertEquals(count("(?m)^kind: ", objects), count("(?m)^  namespace: \"other\"$", objects));
    }

    @Test
    void aParentChartCanSwitchItOnAndOff(@TempDir Path parent) throws Exception {
        Files.writeString(
                parent.resolve("Chart.yaml"),
                """
                apiVersion: v2
                name: shop
                version: 1.0.0
                dependencies: [{name: waystation, version: 0.0.0, condition: waystation.enabled}]
                """);
        Shell.HOST.run("mkdir \"$1/charts\"; cp -r $2 \"$1/charts\"", parent, CHART);
        assertTrue(render(parent, "--set waystation.enabled=true").contains("StatefulSet"));
        assertFalse(render(parent, "--set waystation.enabled=false").contains("StatefulSet"));
    }

    @Test
    void bothKindsOfPodTakeTheCommonValues() throws Exception {
        String objects =
                render(
                        CHART,
                        "--set"
                            + " fixedUserIds=false,serviceAccountName=queues,priorityClassName=high,podAnnotations.team=payments,loadBalancer.resources.limits.memory=77Mi");
        assertEquals(0, count("runAsUser|runAsGroup|fsGroup:", objects));
        assertEquals(2, count("serviceAccountName: \"queues\"", objects));
        assertEquals(2, count("priorityClassName: \"high\"", objects));
        assertEquals(2, count("team: payments", objects));
        assertEquals(1, count("77Mi", objects));
    }

    @Test
    void aVariableReplacesTheChartsOwn() throws Exception {
        String objects =
                render(
                        CHART,
                        "--set"
                            + " env.WAYSTATION_BROKER_STRATEGY=async,env.WAYSTATION_NODE_ZONE=a,env.WAYSTATION_METRICS_TOKEN=t,env.WAYSTATION_BROKER_RETENTION_BYTES=20000000000");
        // The node and its init container have the same variables.
        assertEquals(2, count("WAYSTATION_BROKER_STRATEGY", objects));
        assertEquals(2, count("WAYSTATION_BROKER_STRATEGY\\s+value: async", objects));
        assertEquals(2, count("value: \"20000000000\"", objects));
        assertEquals(0, count("METRICS_TOKEN_FILE|metadata.labels", objects));
    }

    @Test
    void aWrongValueFailsWithItsName() throws Exception {
        assertTrue(render(CHART, "--set storage.sise=1 || true").contains("sise"));
        assertTrue(render(CHART, "--set stopWaitSeconds=0 || true").contains("stopWaitSeconds"));
    }

    @ParameterizedTest
    @CsvSource({
        "first,  first,  false, the pods run an earlier one",
        "first,  first,  true,  the pods run an earlier one",
        "last,   first,  false, --set finalized=true",
        "last,   first,  true,  kind: StatefulSet",
        "last,   last,   false, kind: StatefulSet",
        "latest, first,  false, kind: StatefulSet"
    })
    void runningPodsRollOnlyFromTheLastReleaseFinalized(
            String running,
            String installed,
            boolean isFinalized,
            String expected,
            @TempDir Path copy)
            throws Exception {
        Shell.HOST.run("cp -r $2/. \"$1\"", copy, CHART);
        // Without a cluster, 'lookup' finds nothing, so this template passes its results.
        Files.writeString(
                copy.resolve("templates/check.yaml"),
                """
                {{- $last := dict "lifecycle" "hook" "readinessProbe" (dict "httpGet" (dict "path" "/health/ready?rollingUpdate")) }}
                {{- $latest := dict "lifecycle" "hook" "readinessProbe" (dict "httpGet" (dict "path" "/health/ready")) }}
                {{- $specs := dict }}
                {{- range $name, $node := dict "first" dict "last" $last "latest" $latest }}
                {{- $_ := set $specs $name (dict "template" (dict "spec" (dict "containers" (list $node)))) }}
                {{- end }}
                {{- $set := dict "metadata" (dict "name" "mq") "spec" $specs.%s }}
                {{- $own := dict "metadata" (dict "name" "mq-5d8f7c") "data" (dict "spec" $specs.%s) }}
                {{- $foreign := dict "metadata" (dict "name" "mq-db-5d8f7c") "data" (dict "spec" $specs.first) }}
                {{- include "waystation.checkRelease" (dict "root" . "set" $set "revisions" (list $own $foreign)) }}
                """
                        .formatted(running, installed));

        String output = render(copy, "--set finalized=" + isFinalized + " || true");

        assertTrue(output.contains(expected), output);
        assertEquals(!expected.startsWith("kind"), output.contains("Either stop all nodes"));
    }

    private static String render(Object chart, String options) throws Exception {
        Path helm = Path.of(Kubernetes.PROGRAMS, "helm");
        Prerequisites.require(
                Files.isExecutable(helm), "name the directory with helm in KUBERNETES_BIN");
        return Shell.HOST.run("\"$1\" template mq \"$2\" " + options, helm, chart);
    }

    private static long count(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().count();
    }
}
