package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.Locations;
import io.waystation.system.server.Prerequisites;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A Kubernetes cluster of one machine, with a real kubelet. It has its own network, mounts and
 * processes, so closing it ends all its pods. Its logs stay in {@code target/images}.
 */
final class Kubernetes implements AutoCloseable {
    static final String PROGRAMS = System.getenv().getOrDefault("KUBERNETES_BIN", "/usr/local/bin");

    /** Lets three nodes share the machine. */
    static final String SMALL =
            "--set"
                + " separateMachines=false,resources.requests.cpu=100m,resources.requests.memory=256Mi"
                + " --set env.WAYSTATION_JVM_OPTIONS=-Xmx512m";

    private final Path directory;
    private final Process machine;
    private final Shell shell;

    Kubernetes(String name) throws Exception {
        Image.requireTools();
        Shell.HOST.require("containerd ctr runc nft dnsmasq haproxy curl");
        Prerequisites.require(
                Files.isExecutable(Path.of(PROGRAMS, "kubelet"))
                        && Files.exists(Path.of("/usr/lib/cni/bridge")),
                "install containernetworking-plugins, and name the directory with Kubernetes, etcd"
                        + " and helm in KUBERNETES_BIN");
        directory = Image.ALL.resolve("kubernetes-" + name);
        Shell.HOST.run("rm -rf --one-file-system \"$1\"; mkdir -p \"$1\"", directory);
        Shell configured =
                Shell.HOST.within(
                        "env",
                        "--ignore-environment",
                        "PATH=" + PROGRAMS + ":" + System.getenv("PATH"),
                        "HOME=" + directory,
                        "KUBECONFIG=" + directory.resolve("kubeconfig"),
                        "OUTER_MOUNTS=" + Files.readSymbolicLink(Path.of("/proc/self/ns/mnt")));
        machine =
                new ProcessBuilder(
                                configured
                                        .within(
                                                "unshare",
                                                "--net",
                                                "--uts",
                                                "--ipc",
                                                "--pid",
                                                "--mount-proc",
                                                "--kill-child")
                                        .within(
                                                Locations.root()
                                                        .resolve(
                                                                "tests/system/kubernetes/machine.sh")
                                                        .toString(),
                                                directory.toString())
                                        .prefix())
                        .redirectError(directory.resolve("start.log").toFile())
                        .start();
        assertEquals("ready", machine.inputReader().readLine(), "see the logs in " + directory);
        long init = machine.children().findFirst().orElseThrow().pid();
        shell =
                configured.within(
                        "nsenter", "--net", "--pid", "--mount", "--wd", "--target=" + init);
    }

    Path directory() {
        return directory;
    }

    Shell shell() {
        return shell;
    }

    /** Runs a script on the machine, in its {@link #directory}; see {@link Shell#run}. */
    String run(String script, Object... arguments) throws IOException, InterruptedException {
        return shell.run(script, arguments);
    }

    /** Waits until a script succeeds. */
    void await(String what, String script, Object... arguments) {
        Awaitility.await(what)
                .pollInSameThread()
                .atMost(Duration.ofMinutes(10))
                .pollInterval(Duration.ofSeconds(3))
                .untilAsserted(() ->
                        run("{ " + script + "; } || { kubectl get pods; false; }", arguments));
    }

    /** Loads an image, and returns the directory of the chart that it contains. */
    Path load(Image image) throws Exception {
        run("ctr --namespace k8s.io images import \"$1\"/*.tar", image.directory());
        return image.root().resolve("opt/waystation/docs/helm/waystation");
    }

    /** Waits until all pods of the release {@code mq} are current and ready. */
    void awaitRollout() throws Exception {
        run(
                "kubectl rollout status statefulset/mq --timeout 15m && kubectl rollout status"
                        + " deployment/mq-master --timeout 3m || { kubectl get pods; false; }");
    }

    /** Sends a signal to the JVM of a node, as a failure of its machine would. */
    void signal(String pod, String signal) throws Exception {
        run(
                """
                for pid in $(pgrep --exact java); do
                  if grep -qzx "WAYSTATION_NODE_ID=$1" /proc/$pid/environ; then kill -$2 $pid; fi
                done
                """,
                pod,
                signal);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        machine.getOutputStream().close();
        machine.waitFor();
    }
}
