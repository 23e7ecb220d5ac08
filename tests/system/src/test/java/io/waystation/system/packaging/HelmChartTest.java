package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.Locations;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Operates one release of the chart under a kubelet and load, with the commands of the manual. */
@Tag("full")
@Tag("packages")
@TestMethodOrder(OrderAnnotation.class)
final class HelmChartTest {
    private static final String DOMAIN = ".default.svc.cluster.local";
    private static final String MASTER_CHECK =
            "curl --silent --fail --max-time 5 http://$1:10911/health/master/g1";

    private static final String COMPANY_CERTIFICATE =
            """
            new="openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365"
            $new -subj /CN=Company -keyout company.key -out company.pem
            $new -subj /CN=mq -keyout tls.key -out tls.crt -CA company.pem -CAkey company.key -addext basicConstraints=CA:FALSE \\
              -addext "subjectAltName=DNS:*.mq-nodes$1,DNS:mq$1,DNS:mq-master$1"
            kubectl create secret generic company --from-file tls.crt --from-file tls.key --from-file ca.crt=company.pem
            """;

    private static Kubernetes cluster;
    private static Path chart;
    private static ContainerLoad load;

    @BeforeAll
    static void install() throws Exception {
        Image image = Image.current();
        cluster = new Kubernetes("chart");
        chart = cluster.load(image);
        cluster.run("helm install mq \"$1\" --wait --timeout 15m " + Kubernetes.SMALL, chart);
        cluster.run(COMPANY_CERTIFICATE, DOMAIN);
        cluster.run("{ kubectl exec mq-0 -- waystation tls ca; cat company.pem; } > ca.pem");
        load = new ContainerLoad(cluster);
        load.awaitMore();
    }

    @AfterAll
    static void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void theClusterIsSecureAndBalanced() throws Exception {
        awaitCheck("With a load balancer");
        List<String> ports =
                cluster.run(
                                "nsenter --net --target $(pgrep --oldest --full 'java"
                                    + " .*/opt/waystation/') ss -Hltn | grep -v '127.0.0.1\\|::1]'"
                                    + " | sed -E 's/.*:([0-9]+) .*/\\1/'")
                        .lines()
                        .toList();
        assertTrue(ports.contains("10911"), ports::toString);
        cluster.run("kubectl exec mq-0 -- waystation send greetings hello");
        new Attempts(cluster.run(Attempts.script("mq-0.mq-nodes" + DOMAIN, ports)))
                .assertProtected(List.of("9876", "10911"));
        String scrape =
                "curl --silent --cacert ca.pem https://mq-console$1:8180/metrics --header"
                        + " \"Authorization: Bearer $2\"";
        assertContains(
                "waystation_cluster_nodes 3",
                cluster.run(
                        scrape,
                        DOMAIN,
                        cluster.run(
                                "kubectl get secret mq --output 'jsonpath={.data.metrics-token}' |"
                                        + " base64 --decode")));
        assertContains("Send a valid API token", cluster.run(scrape, DOMAIN, "wrong"));
        assertContains(":2A9F ", cluster.run("cat /proc/$(pgrep --newest haproxy)/net/tcp6"));
    }

    @Test
    @Order(2)
    void aChangeThatCannotWorkIsRefused() throws Exception {
        cluster.run(
                "kubectl create secret generic other --from-literal"
                        + " cluster-secret=0123456789abcdef");
        for (Map.Entry<String, String> value :
                Map.of(
                                "accessKey",
                                "other",
                                "clusterDomain",
                                "example.test",
                                "existingSecret",
                                "other",
                                "storage.className",
                                "fast",
                                "storage.size",
                                "200Gi",
                                "tls.secretName",
                                "company",
                                "trustedProxies",
                                "everyone")
                        .entrySet()) {
            assertContains(
                    value.getKey(),
                    cluster.run(
                            "! helm upgrade mq \"$1\" --reuse-values --set $2=$3",
                            chart,
                            value.getKey(),
                            value.getValue()));
        }
        assertEquals(
                "1",
                cluster.run(
                        "kubectl get statefulset mq --output 'jsonpath={.metadata.generation}'"));
    }

    @Test
    @Order(3)
    void theBalancerOutlastsDns() throws Exception {
        String address =
                cluster.run("kubectl get service mq-master --output 'jsonpath={.spec.clusterIP}'");
        // HAProxy's default is to give its servers up after 30 s.
        cluster.run(
                "trap 'pkill -CONT dnsmasq' EXIT; pkill -STOP dnsmasq; for _ in $(seq 15); do sleep"
                        + " 3; "
                        + MASTER_CHECK
                        + "; done",
                address);
    }

    /** A rendered chart, as Argo CD applies it, cannot refuse the change. */
    @Test
    @Order(4)
    void aNodeStartsAfterTheRollbackOfItsCertificate() throws Exception {
        String apply =
                "helm template mq \"$1\" --show-only templates/nodes.yaml --set tls.secretName=$2 "
                        + Kubernetes.SMALL
                        + " | kubectl apply --server-side --field-manager helm --filename -";
        cluster.run(apply, chart, "company");
        cluster.await(
                "a start with the certificate",
                "kubectl exec mq-2 -- grep ^tls.trust data/node.settings");
        cluster.run(apply, chart, "");
        cluster.awaitRollout();
        load.awaitMore();
    }

    @Test
    @Order(5)
    void valuesAndCertificatesChangeUnderLoad() throws Exception {
        upgrade(
                "tls.secretName=company,tls.verifyNodes=false,trustedProxies=10.244.0.0/24,failureDetectionMs=3000");
        cluster.run(
                "kubectl get configmap mq-master --output yaml | grep send-proxy-v2; "
                        + MASTER_CHECK,
                "mq-master" + DOMAIN);
        cluster.run(
                "kubectl exec mq-0 -- waystation config show | grep 'cluster.failureDetectionMs"
                        + " .*\\(3000\\|3s\\)'");
        upgrade("tls.verifyNodes=true");
        cluster.run(
                "openssl s_client -connect mq-master$1:10911 -CAfile company.pem"
                        + " -verify_return_error < /dev/null",
                DOMAIN);
        awaitCheck("With a load balancer");
    }

    @Test
    @Order(6)
    void aNodeWithANewVolumeRejoinsAfterARotation() throws Exception {
        assertContains(
                "Give the containers the new secret",
                cluster.run("kubectl exec mq-0 -- waystation secrets rotate-cluster-secret"));
        awaitCheck("could not rejoin");
        cluster.run(block("rotated"));
        cluster.await(
                "the end of the alarm",
                "kubectl exec mq-0 -- waystation cluster check > check; grep -q 'load balancer'"
                        + " check && ! grep 'could not rejoin' check");
        cluster.run(
                "kubectl delete persistentvolumeclaim home-mq-1 --wait=false; kubectl delete pod"
                        + " mq-1");
        cluster.await("the new replica", "kubectl exec mq-1 -- waystation health");
        cluster.awaitRollout();
        load.awaitMore();
        load.check();
    }

    @Test
    @Order(7)
    void theConsoleAndRecoveryCommandsWorkInAnOutage() throws Exception {
        cluster.run(block("stop"));
        cluster.await(
                "the stopped pod",
                "kubectl exec mq-1 --container stopped -- waystation node rejoin --dry-run");
        cluster.signal("mq-0", "STOP");
        cluster.signal("mq-2", "KILL");
        cluster.run(
                "kubectl wait --for condition=Ready=false pod/mq-0 pod/mq-1 pod/mq-2 --timeout 2m");
        assertEquals(
                "3",
                cluster.run(
                        "kubectl get endpointslices --selector"
                            + " kubernetes.io/service-name=mq-console --output json | jq"
                            + " '[.items[].endpoints[] | select(.conditions.ready)] | length'"));
        cluster.await(
                "a console without a master",
                "curl --silent --insecure https://mq-2.mq-nodes$1:8180/health/ready | grep DOWN",
                DOMAIN);
        cluster.signal("mq-0", "CONT");
        cluster.run(block("start"));
        cluster.awaitRollout();
    }

    @Test
    @Order(8)
    void anUninstallationStopsAllNodes() throws Exception {
        cluster.run(
                "helm uninstall mq; kubectl wait --for delete pod/mq-0 pod/mq-1 pod/mq-2 --timeout"
                        + " 4m");
    }

    private static void upgrade(String values) throws Exception {
        cluster.run("helm upgrade mq \"$1\" --reuse-values --set $2", chart, values);
        cluster.awaitRollout();
        load.awaitMore();
    }

    private static void awaitCheck(String text) {
        cluster.await(text, "kubectl exec mq-0 -- waystation cluster check | grep \"$1\"", text);
    }

    private static String block(String name) throws Exception {
        String page = Files.readString(Locations.root().resolve("docs/tasks/kubernetes.md"));
        return page.split("```sh " + name + "\n", -1)[1].split("```", -1)[0];
    }

    private static void assertContains(String expected, String output) {
        assertTrue(output.contains(expected), output);
    }
}
