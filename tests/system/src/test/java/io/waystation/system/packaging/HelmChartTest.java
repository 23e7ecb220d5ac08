package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.system.server.Locations;
import io.waystation.system.server.Prerequisites;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Installs the chart on a real API server, and runs the pods that it describes, without a kubelet.
 */
@Tag("full")
@Tag("packages")
final class HelmChartTest {
    private static final String PROGRAMS =
            System.getenv().getOrDefault("KUBERNETES_BIN", "/usr/local/bin");
    private static final Path CHART = Locations.root().resolve("appliance-config/helm/waystation");
    private static final String API = "api";
    private static final String BALANCER = "mq-master.default.svc.cluster.local";
    private static final List<String> NODES =
            IntStream.range(0, 3)
                    .mapToObj(i -> "mq-" + i + ".mq-nodes.default.svc.cluster.local")
                    .toList();
    private static final int MESSAGES = 200;

    private static final String API_SERVER =
            """
            openssl genrsa -out accounts.key 2048
            echo 'secret,admin,admin,system:masters' > tokens.csv
            setpriv --pdeathsig KILL $1/etcd --data-dir etcd --unsafe-no-fsync --log-level error &
            exec $1/kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates --bind-address 127.0.0.1 \\
              --advertise-address 192.0.2.1 --service-cluster-ip-range 10.0.0.0/24 --token-auth-file tokens.csv \\
              --service-account-issuer test --service-account-key-file accounts.key --service-account-signing-key-file accounts.key
            """;

    private static final String KUBECONFIG =
            """
            {"apiVersion": "v1", "kind": "Config", "current-context": "test",
             "clusters": [{"name": "test", "cluster": {"server": "https://127.0.0.1:6443", "insecure-skip-tls-verify": true}}],
             "users": [{"name": "test", "user": {"token": "secret"}}],
             "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}
            """;

    /** HAProxy asks a DNS server for the pods' addresses. */
    private static final String DNS =
            """
            echo 'nameserver 127.0.0.1' > resolv.conf
            mount --bind resolv.conf /etc/resolv.conf
            setpriv --pdeathsig KILL dnsmasq --no-daemon --no-resolv --conf-file=/dev/null --listen-address 127.0.0.1 --bind-interfaces &
            exec "$@"
            """;

    @AutoClose private Pods pods;

    @Test
    void threeNodesFormASecureClusterAndLoseNothingWithTheirMaster() throws Exception {
        Prerequisites.require(
                Files.isExecutable(Path.of(PROGRAMS, "kube-apiserver"))
                        && Files.isExecutable(Path.of("/usr/sbin/dnsmasq")),
                "install dnsmasq, and name the directory with helm, kubectl, kube-apiserver and"
                        + " etcd in KUBERNETES_BIN");
        pods = new Pods(Stream.concat(NODES.stream(), Stream.of(BALANCER, API)).toList());
        install();
        runPods();
        pods.await(() -> pods.areHealthy(NODES));
        pods.await(
                () ->
                        pods.exec(NODES.getFirst(), "waystation cluster check || true")
                                .contains("With a load balancer"));
        Files.writeString(
                pods.directory().resolve("ca.pem"),
                pods.exec(NODES.getFirst(), "waystation tls ca"));
        String client =
                " --nameserver '%s' --tls --ca ca.pem --timeout 60"
                        .formatted(
                                NODES.stream()
                                        .map(node -> node + ":9876")
                                        .collect(Collectors.joining(";")));
        pods.exec(
                BALANCER,
                "printf 'accessKey: application\\n"
                        + "secretKey: %s\\n"
                        + "' $(cat mq/client-secret-key) > keys");

        assertTrue(
                pods.exec(BALANCER, "waystation send orders x" + client + " 2>&1 || true")
                        .contains("NO_PERMISSION"));
        String scrape =
                "curl -s --cacert ca.pem https://"
                        + NODES.getFirst()
                        + ":8180/metrics -H \"Authorization: Bearer %s\"";
        assertTrue(
                pods.exec(BALANCER, scrape.formatted("$(cat mq/metrics-token)"))
                        .contains("waystation_cluster_nodes 3"));
        assertTrue(
                pods.exec(BALANCER, scrape.formatted("wrong"))
                        .startsWith("Send a valid API token"));

        sendWhileTheMasterIsKilled(client + " --keys keys");
        assertEquals(
                IntStream.rangeClosed(1, MESSAGES)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.toSet()),
                Set.copyOf(
                        pods.exec(
                                        BALANCER,
                                        "waystation receive orders --count 1000"
                                                + client
                                                + " --keys keys")
                                .lines()
                                .toList()));
    }

    /** Installs and upgrades the chart, and writes its volumes to directories of their names. */
    private void install() throws Exception {
        Files.writeString(pods.directory().resolve("kubeconfig"), KUBECONFIG);
        pods.start(API, Map.of(), List.of("sh", "-ec", API_SERVER, "api", PROGRAMS));
        pods.await(
                () ->
                        kubernetes("kubectl get namespace default --output name 2>&1 || true")
                                .equals("namespace/default"));
        kubernetes("kubectl label namespace default pod-security.kubernetes.io/warn=restricted");
        kubernetes(
                "helm template mq %s --set tls.secretName=mine,trustedProxies=10.0.0.0/8 | kubectl apply --dry-run=server --validate=strict --warnings-as-errors -f -"
                        .formatted(CHART));
        assertTrue(
                kubernetes("helm template mq " + CHART + " --set storage.sise=1 2>&1 || true")
                        .contains("sise"));

        kubernetes("helm install mq " + CHART);
        JsonNode secret = get("secret/mq").path("data");
        kubernetes("helm upgrade mq " + CHART + " --set failureDetectionMs=5000");
        assertEquals(secret, get("secret/mq").path("data"));
        Path secrets = Files.createDirectory(pods.directory().resolve("mq"));
        for (Map.Entry<String, JsonNode> file : secret.properties()) {
            Files.write(
                    secrets.resolve(file.getKey()),
                    Base64.getDecoder().decode(file.getValue().asText()));
        }
        Files.writeString(
                Files.createDirectory(pods.directory().resolve("mq-master")).resolve("haproxy.cfg"),
                get("configmap/mq-master").at("/data/haproxy.cfg").asText());
    }

    private void runPods() throws Exception {
        JsonNode node = get("statefulset/mq").at("/spec/template/spec");
        JsonNode balancer = get("deployment/mq-master").at("/spec/template/spec");
        pods.kill(API);
        for (String host : NODES) {
            pods.startNode(
                    host,
                    variables(node.at("/containers/0/env"), host.substring(0, host.indexOf('.'))),
                    mounts(node));
        }
        pods.start(
                BALANCER,
                mounts(balancer),
                Stream.concat(
                                Stream.of("sh", "-ec", DNS, "dns"),
                                balancer.at("/containers/0/command")
                                        .valueStream()
                                        .map(JsonNode::asText))
                        .toList());
    }

    /** Resolves a container's variables. The pod has no zone label. */
    private static Map<String, String> variables(JsonNode declared, String pod) {
        Map<String, String> values = new LinkedHashMap<>();
        for (JsonNode variable : declared) {
            boolean isName =
                    variable.at("/valueFrom/fieldRef/fieldPath").asText().equals("metadata.name");
            values.put(
                    variable.path("name").asText(),
                    isName
                            ? pod
                            : Pattern.compile("\\$\\((\\w+)\\)")
                                    .matcher(variable.path("value").asText())
                                    .replaceAll(name -> values.get(name.group(1))));
        }
        return values;
    }

    private Map<String, Path> mounts(JsonNode pod) {
        Map<String, Path> mounts = new HashMap<>();
        for (JsonNode volume : pod.path("volumes")) {
            String source =
                    volume.at("/secret/secretName").asText(volume.at("/configMap/name").asText());
            for (JsonNode mount : pod.at("/containers/0/volumeMounts")) {
                if (!source.isEmpty() && mount.path("name").equals(volume.path("name"))) {
                    mounts.put(mount.path("mountPath").asText(), pods.directory().resolve(source));
                }
            }
        }
        return mounts;
    }

    /**
     * The sender's input continues until the master is dead. Its exit code says that all is stored.
     */
    private void sendWhileTheMasterIsKilled(String client) throws Exception {
        String script =
                "{ for i in $(seq %d); do echo $i; [ -e killed ] || sleep 1; done; } | waystation send orders%s"
                        .formatted(MESSAGES, client);
        FutureTask<String> sender = new FutureTask<>(() -> pods.exec(BALANCER, script));
        Thread.startVirtualThread(sender);
        pods.await(
                () ->
                        sender.isDone()
                                || pods.exec(
                                                BALANCER,
                                                "waystation receive orders --count 1000"
                                                        + client
                                                        + " || true")
                                        .lines()
                                        .anyMatch("3"::equals));
        assertFalse(sender.isDone(), "The sender has ended early");
        for (String node : NODES) {
            if (pods.exec(BALANCER, "curl -s http://" + node + ":10911/health/master/g1")
                    .equals("UP")) {
                pods.kill(node);
                Files.createFile(pods.directory().resolve("killed"));
                break;
            }
        }
        assertTrue(Files.exists(pods.directory().resolve("killed")), "No node is the master");
        sender.get();
    }

    private JsonNode get(String object) throws Exception {
        return new ObjectMapper().readTree(kubernetes("kubectl get --output json " + object));
    }

    private String kubernetes(String script) throws Exception {
        return pods.exec(
                API,
                "export PATH=%s:$PATH HOME=$PWD KUBECONFIG=$PWD/kubeconfig; %s"
                        .formatted(PROGRAMS, script));
    }
}
