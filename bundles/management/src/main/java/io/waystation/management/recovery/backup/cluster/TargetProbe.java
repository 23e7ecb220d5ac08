package io.waystation.management.recovery.backup.cluster;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.recovery.backup.repository.BackupRepository;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Tests that all nodes can use a target, and that they see the same one. Thread-safe. */
final class TargetProbe {
    private static final NodeCall<Request, Response> PROBE =
            new NodeCall<>("backup.probe", Request.class, Response.class, Duration.ofSeconds(55));

    /** The request to find another node's test object, and to write one's own. */
    record Request(BackupTarget target, String object, String writer) {}

    record Response(String node) {}

    private final BackupNode node;

    TargetProbe(BackupNode node) {
        this.node = node;
        node.calls().serve(PROBE, this::probe);
    }

    /**
     * Tests a target from this node and from all reachable ones, and then marks it for use.
     *
     * @return the nodes that were unreachable
     * @throws ManagementException with the first problem
     */
    List<String> verify(BackupTarget target) {
        checkDirectory(target);
        Map<Boolean, List<String>> byReachability =
                node.transport().nodes().stream()
                        .map(NodeId::value)
                        .filter(id -> !id.equals(node.id()))
                        .sorted()
                        .collect(Collectors.partitioningBy(node.calls()::isReachable));
        try (BackupRepository repository = node.open(target)) {
            repository.test(object ->
                    probeAll(
                            byReachability.getOrDefault(true, List.of()),
                            new Request(target.withPassphrase(""), object, node.id())));
            repository.mark();
        }
        return byReachability.getOrDefault(false, List.of());
    }

    private void probeAll(List<String> nodes, Request request) {
        Map<String, ManagementException> problems =
                node.calls().callAll(nodes, PROBE, request).failures();
        problems.forEach((other, problem) -> {
            throw new ManagementException(
                    problem.reason(), Text.concat(other, ": ", problem.text()), problem);
        });
    }

    private Response probe(Request request) {
        checkDirectory(request.target());
        // The proxy may have been changed a moment ago.
        node.shared().refreshIfPossible();
        try (BackupRepository repository = node.open(request.target())) {
            if (!repository.has(request.object())) {
                throw Reason.INVALID
                        .because(
                                "TARGET_NOT_SHARED",
                                "{0} is not shared with node {1}; mount the same file system on all"
                                        + " nodes, or use a bucket",
                                request.target().location(),
                                request.writer())
                        .at("location");
            }
            repository.test(_ -> {});
        }
        return new Response(node.id());
    }

    private void checkDirectory(BackupTarget target) {
        if (target.inBucket()) {
            return;
        }
        Path directory = Path.of(target.location());
        try {
            if (directory.toRealPath().startsWith(node.data().toRealPath())) {
                throw Reason.INVALID
                        .because(
                                "TARGET_INSIDE_DATA",
                                "{0} is inside the data directory and would be lost with it; choose"
                                        + " another",
                                directory)
                        .at("location");
            }
        } catch (IOException e) {
            throw Reason.INVALID
                    .because(
                            "TARGET_DIRECTORY_MISSING",
                            "The directory {0} does not exist or is not accessible; create or mount"
                                    + " it on all nodes, or use a bucket",
                            directory)
                    .at("location")
                    .causedBy(e);
        }
    }
}
