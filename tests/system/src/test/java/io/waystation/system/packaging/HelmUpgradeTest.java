package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;

/** Upgrades the chart of the last release under a kubelet and load, and rolls it back. */
@Tag("full")
@Tag("packages")
final class HelmUpgradeTest {
    private static final String UPGRADE =
            "helm upgrade mq \"$1\" --reuse-values --set image.tag=\"$2\" ";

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

        cluster.signal("mq-0", "STOP");
        cluster.run("kubectl wait --for condition=Ready=false pod/mq-0 --timeout 2m");
        cluster.run(UPGRADE, chart, tag);
        cluster.await("the wait", "kubectl logs mq-2 | grep 'Waiting to stop .*: mq-0'");
        load.awaitMore();
        cluster.run("helm rollback mq");
        cluster.signal("mq-0", "CONT");
        cluster.awaitRollout();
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
}
