package io.waystation.launcher.cli.lifecycle.setup;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.launcher.cli.Commands;
import io.waystation.launcher.cli.LocalApi;
import io.waystation.launcher.cli.node.SetupCodeCommand;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Logging;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.node.HostNames;
import io.waystation.launcher.node.NodeState;
import io.waystation.launcherapi.PendingSetup;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Performs the setup wizard's steps through the local node's API. Idempotent, so that configuration
 * management can repeat it.
 */
final class UnattendedSetup {
    private static final String PATH = "/node-setup";

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private final Home home;
    private final Duration timeout;

    UnattendedSetup(Home home, int timeoutSeconds) {
        if (timeoutSeconds < 1) {
            throw new ConfigurationException(List.of("--timeout must be positive"));
        }
        this.home = home.requireAccess();
        timeout = Duration.ofSeconds(timeoutSeconds);
    }

    /** Prints the settings that {@link #run} would change. */
    void printPreview(SetupAnswers answers) throws IOException {
        Logging.mute();
        try (ApiClient client = LocalApi.connect(home, timeout)) {
            JsonNode changes = preview(client, answers.nodeRequest());
            if (changes != null) {
                print(changes);
            }
        }
    }

    private static void print(JsonNode changes) {
        changes.properties()
                .forEach(change ->
                        System.out.println(change.getKey() + " = " + change.getValue().asText()));
    }

    void run(SetupAnswers answers) throws IOException {
        Logging.mute();
        setUpNode(answers);
        applyInitialValues(answers);
        // Only a container always gives all its values. Elsewhere, a missing key is no change.
        if (Files.exists(home.pendingSetup())) {
            persist(new ChangedValues(home, answers.values(), timeout)::apply);
        }
    }

    private void setUpNode(SetupAnswers answers) throws IOException {
        String node = awaitReady(null).node();
        FileTime readySince = Files.getLastModifiedTime(NodeState.file(home));
        Map<String, String> request = answers.nodeRequest();
        try (ApiClient client = connectWhenNameLeadsHere()) {
            JsonNode changes = preview(client, request);
            NodeProtection protection = NodeProtection.of(home, client, answers.values(), changes);
            boolean joins = request.containsKey(SetupAnswers.INVITATION);
            // A refused password must not leave a node on loopback with TLS enforced.
            boolean isTlsLast = !joins && protection.leavesLoopback();
            if (!joins && !isTlsLast) {
                persist(protection::setTlsMode);
            }
            persist(() -> createAdministrator(client, answers.values()));
            if (isTlsLast) {
                persist(protection::setTlsMode);
            }
            if (!joins) {
                persist(protection::chooseAccess);
            }
            if (changes == null || changes.isEmpty()) {
                System.out.println("The settings of node " + node + " are unchanged.");
                return;
            }
            print(client.post(PATH, request));
            JsonNode _ = client.post("/nodes/" + ApiClient.encoded(node) + "/restart", Map.of());
        }
        node = awaitReady(readySince).node();
        try (ApiClient client = LocalApi.connect(home, timeout)) {
            String failure = client.get(PATH).path("failure").asText();
            if (!failure.isEmpty()) {
                throw new StartException(
                        "The node has returned to its previous settings: " + failure);
            }
            if (request.containsKey(SetupAnswers.INVITATION)) {
                awaitCluster(client);
            }
        }
        System.out.println("Node " + node + " is set up.");
    }

    /** Signs in, and tries again while the node's name may still have a former pod's address. */
    private ApiClient connectWhenNameLeadsHere() throws IOException {
        HostNames.shortenCache();
        long startNs = System.nanoTime();
        for (boolean isFirst = true; ; isFirst = false) {
            String host = URI.create(LocalApi.url(home)).getHost();
            boolean mayBeOutdated = host != null && !HostNames.isLocal(host);
            try {
                return LocalApi.connect(home, timeout);
            } catch (ApiException e) {
                if (!mayBeOutdated || System.nanoTime() - startNs > timeout.toNanos()) {
                    throw e;
                }
                if (isFirst) {
                    System.out.println(
                            "Waiting for " + host + " to lead to this node: " + e.getMessage());
                }
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
            }
        }
    }

    /**
     * Repeats a step while the cluster cannot store its change, because a new cluster needs most of
     * its nodes for that.
     */
    private void persist(Step step) throws IOException {
        long startNs = System.nanoTime();
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                step.run();
                return;
            } catch (ApiException e) {
                if (!e.isUnavailable()
                        || !NodeLock.isHeld(home)
                        || System.nanoTime() - startNs > timeout.toNanos()) {
                    throw e;
                }
                if (isFirst) {
                    System.out.println("Waiting for the other nodes of the cluster.");
                }
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
            }
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Returns the file that exists while this node may have to apply the initial values. */
    private Path initialValuesDue() {
        return home.root().resolve(PendingSetup.INITIAL_VALUES_FILE);
    }

    private void applyInitialValues(SetupAnswers answers) throws IOException {
        InitialValues values = new InitialValues(answers.values());
        if (values.given().isEmpty()) {
            return;
        }
        boolean isApplied = Files.exists(initialValuesDue()) && applyAsAdministrator(values);
        Files.deleteIfExists(initialValuesDue());
        String keys = String.join(", ", values.given());
        System.out.println(
                isApplied
                        ? "Applied " + keys + "."
                        : "The cluster was set up before; " + keys + " were not used.");
        if (isApplied && !values.protocols().names().isEmpty()) {
            reportProtocols(values.protocols());
        }
    }

    /** A container's failed set-up would keep all clients out, so there an alarm must suffice. */
    private void reportProtocols(ChosenProtocols protocols) throws IOException {
        try (ApiClient client = LocalApi.connect(home, timeout)) {
            List<String> closed = protocols.report(client);
            if (!closed.isEmpty() && !Files.exists(home.pendingSetup())) {
                throw new StartException(
                        "The node is set up, but not all ports for "
                                + String.join(", ", closed)
                                + " are open. Remove the cause, and check with 'waystation"
                                + " status'");
            }
        }
    }

    /** Returns false if the account has changed since, because an operator has then taken over. */
    private boolean applyAsAdministrator(InitialValues values) throws IOException {
        String name = values.answers().getOrDefault(SetupAnswers.ADMIN_NAME, "admin");
        String password = values.answers().getOrDefault(SetupAnswers.ADMIN_PASSWORD, "");
        try {
            persist(() -> {
                try (ApiClient administrator = LocalApi.connect(home, name, password, timeout)) {
                    values.apply(administrator);
                }
            });
            return true;
        } catch (ApiException e) {
            if (e.isUnauthorized()) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Returns the settings that the request would change. Returns null if the node already belongs
     * to a cluster and its settings match the request.
     */
    private static @Nullable JsonNode preview(ApiClient client, Map<String, String> request) {
        JsonNode current = client.get(PATH);
        boolean matches =
                request.entrySet().stream()
                        .filter(field -> current.has(field.getKey()))
                        .allMatch(field ->
                                current.path(field.getKey()).asText().equals(field.getValue()));
        if (matches && !current.path("standalone").asBoolean()) {
            if (request.containsKey(SetupAnswers.INVITATION)) {
                System.out.println(
                        "The node already belongs to a cluster; the join token was not used.");
            }
            return null;
        }
        Map<String, Object> body = new TreeMap<>(request);
        body.put("preview", true);
        return client.post(PATH, body);
    }

    private void createAdministrator(ApiClient client, Map<String, String> answers)
            throws IOException {
        String password = answers.get(SetupAnswers.ADMIN_PASSWORD);
        if (password == null) {
            return;
        }
        Path code = home.data().resolve(SetupCodeCommand.FILE_NAME);
        String name = answers.getOrDefault(SetupAnswers.ADMIN_NAME, "admin");
        // An earlier request whose outcome is unknown may have created the account.
        boolean wasRequested = Files.exists(initialValuesDue());
        InitialValues initial = new InitialValues(answers);
        if (!initial.given().isEmpty()) {
            Files.write(initialValuesDue(), new byte[0]);
        }
        try {
            Map<String, String> request = new TreeMap<>(initial.clientKeys());
            request.putAll(
                    Map.of("code", Files.readString(code), "name", name, "password", password));
            JsonNode _ = client.post("/set-up", request);
            System.out.println("Created the administrator " + name + ".");
            if (!answers.containsKey(InitialValues.PASSPHRASE)) {
                System.out.println(
                        "No recovery.passphrase was given. Backups need one: run 'waystation"
                                + " secrets set-passphrase'.");
            }
        } catch (NoSuchFileException | ApiException e) {
            if (!wasRequested && !(e instanceof ApiException failure && failure.isUnavailable())) {
                Files.deleteIfExists(initialValuesDue());
            }
            // A conflict means that another node of the cluster has created the first account.
            if (e instanceof ApiException refusal && !refusal.isConflict()) {
                throw refusal;
            }
            System.out.println("Accounts already exist; admin.password was not used.");
        }
    }

    /**
     * Waits until the node reports a controller leader. Waiting for the node to be ready is not
     * enough, because a node without replicas becomes ready even if it cannot reach the cluster.
     */
    private void awaitCluster(ApiClient client) {
        long startNs = System.nanoTime();
        while (!seesLeader(client)) {
            if (System.nanoTime() - startNs > timeout.toNanos()) {
                throw new StartException(
                        "The node has not reached the cluster and keeps trying; check the addresses"
                                + " in cluster.nodes and the firewall");
            }
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        }
    }

    private static boolean seesLeader(ApiClient client) {
        try {
            return client.get("/nodes").findValues("leader").stream().anyMatch(JsonNode::asBoolean);
        } catch (ApiException notYet) {
            return false;
        }
    }

    /**
     * Waits until the node is ready.
     *
     * @param previous the modification time of the node's state file before a restart, or null if
     *     there was no restart. A restart keeps the process id, so only a changed modification time
     *     shows that the restarted node wrote the file.
     */
    private NodeState awaitReady(@Nullable FileTime previous) throws IOException {
        long startNs = System.nanoTime();
        while (true) {
            boolean isRunning = NodeLock.isHeld(home);
            Optional<NodeState> ready = isRunning ? readyState(previous) : Optional.empty();
            if (ready.isPresent()) {
                return ready.get();
            }
            if (System.nanoTime() - startNs
                    > (isRunning ? timeout : Commands.LAUNCH_TIMEOUT).toNanos()) {
                throw new StartException(
                        "The node is not "
                                + (isRunning ? "ready" : "running")
                                + "; see "
                                + home.log().resolve("waystation.log"));
            }
            LockSupport.parkNanos(Commands.POLL_INTERVAL_NS);
        }
    }

    private Optional<NodeState> readyState(@Nullable FileTime previous) throws IOException {
        try {
            return Files.getLastModifiedTime(NodeState.file(home)).equals(previous)
                    ? Optional.empty()
                    : NodeState.read(home).filter(state -> state.phase() == NodeState.Phase.READY);
        } catch (NoSuchFileException restarting) {
            return Optional.empty();
        }
    }
}
