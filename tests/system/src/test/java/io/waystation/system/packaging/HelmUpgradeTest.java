package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;

/** Upgrades the chart of 1.1.0 under a kubelet and load, and rolls it back. */
@Tag("full")
@Tag("packages")
final class HelmUpgradeTest {
    private static final String UPGRADE =
            "helm upgrade mq \"$1\" --reuse-values --set image.tag=\"$2\" ";
    private static final String IDENTITY =
            "kubectl get pod $1 --output 'jsonpath={.metadata.uid} {.metadata.deletionTimestamp}'";

    @AutoClose private Kubernetes cluster;

    @Test
    void noUpdateStopsANodeWhileAnotherIsDown() throws Exception {
        Image previous = Image.previous();
        Image current = Image.current();
        String tag = current.name().split(":", -1)[1];
        cluster = new Kubernetes("upgrade");
        cluster.run("helm install mq \"$1\" " + Kubernetes.SMALL, cluster.load(previous));
        Path chart = cluster.load(current);
        cluster.awaitRollout();
        cluster.run("kubectl exec mq-0 -- waystation tls ca > ca.pem");
        ContainerLoad load = new ContainerLoad(cluster);
        int unusedStart = load.takeLongestPause();

        assertRefused("second upgrade", UPGRADE + "--set trustedProxies=10.244.0.0/24", chart, tag);
        cluster.signal("mq-1", "STOP");
        cluster.run("kubectl wait --for condition=Ready=false pod/mq-1 --timeout 2m");
        assertRefused("not ready", UPGRADE, chart, tag);
        cluster.signal("mq-1", "CONT");
        cluster.awaitRollout();

        String second = cluster.run(IDENTITY, "mq-1");
        cluster.run(UPGRADE, chart, tag);
        cluster.await(
                "the first new pod",
                "kubectl get pod mq-2 --output json | jq -e '.spec.initContainers and"
                        + " .status.podIP'");
        cluster.run(
                """
                address=$(kubectl get pod mq-2 --output 'jsonpath={.status.podIP}')
                until curl --silent --fail --insecure "https://$address:8180/health/ready?rollingUpdate"; do sleep 1; done
                """);
        cluster.signal("mq-0", "STOP");
        cluster.run("kubectl wait --for condition=Ready=false pod/mq-0 --timeout 2m");
        assertTrue(
                cluster.run(
                                "curl --silent --insecure"
                                    + " https://mq-2.mq-nodes.default.svc.cluster.local:8180/health/ready?rollingUpdate")
                        .contains("The update waits"));
        assertEquals(second, cluster.run(IDENTITY, "mq-1"));

        cluster.run("helm rollback mq");
        cluster.await("the wait", "kubectl logs mq-2 | grep 'Waiting to stop .*: mq-0'");
        load.awaitMore();
        cluster.signal("mq-0", "CONT");
        cluster.awaitRollout();
        assertEquals(second, cluster.run(IDENTITY, "mq-1"));
        assertEquals(
                previous.name(),
                cluster.run(
                        "kubectl get pod mq-2 --output 'jsonpath={.spec.containers[0].image}'"));

        cluster.run(UPGRADE, chart, tag);
        cluster.awaitRollout();
        int tenths = load.takeLongestPause();
        load.check();
        System.out.printf("The longest send took %.1f s%n", tenths / 10.0);
        // Without two of the nodes, a send would wait until one of them has started again.
        assertTrue(tenths <= 60, tenths / 10.0 + " s");
    }

    private void assertRefused(String cause, String script, Object... arguments) throws Exception {
        String output = cluster.run("! " + script, arguments);
        assertTrue(output.contains(cause), output);
    }
}
