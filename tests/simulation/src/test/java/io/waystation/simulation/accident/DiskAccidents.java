package io.waystation.simulation.accident;

import io.waystation.simulation.embedded.NodeApi;
import io.waystation.system.server.DiskImage;

import org.junit.jupiter.api.function.Executable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Injects disk faults into nodes. If a fault destroys the last copy of a message, records that in
 * the {@link MessageLedger}.
 */
final class DiskAccidents {
    private final Deployment deployment;
    private final MessageLedger ledger;
    private final Producers producers;
    private final Transcript transcript;
    private final Map<String, List<DiskImage>> snapshots = new HashMap<>();

    /**
     * The nodes whose disk is damaged. Such a disk does not count as a surviving copy of a message
     * until it is repaired.
     */
    private final Set<String> damaged = new HashSet<>();

    DiskAccidents(
            Deployment deployment,
            MessageLedger ledger,
            Producers producers,
            Transcript transcript) {
        this.deployment = deployment;
        this.ledger = ledger;
        this.producers = producers;
        this.transcript = transcript;
    }

    void snapshot(String node) throws IOException {
        snapshots.computeIfAbsent(node, _ -> new ArrayList<>()).add(image(node));
    }

    void empty(String node) throws Throwable {
        replace(node, DiskImage.EMPTY);
    }

    void rollBack(String node, int number) throws Throwable {
        List<DiskImage> images = snapshots.get(node);
        replace(node, images.get(number % images.size()));
    }

    void copy(String from, String to) throws Throwable {
        DiskImage image = image(from);
        if (damaged.contains(from)) {
            damaged.add(to);
        }
        replace(to, image);
    }

    /**
     * Copies the node's data to another directory and replaces the data directory with a link to
     * the copy.
     */
    void move(String node, Path volume) throws Exception {
        deployment.kill(List.of(node));
        Path copy = Files.createTempDirectory(volume, node);
        image(node).writeTo(copy);
        DiskImage.delete(data(node));
        Files.createSymbolicLink(data(node), copy);
    }

    void damage(String node, FileDamage damage) throws Throwable {
        destroy(
                List.of(node),
                () -> {
                    damaged.add(node);
                    transcript.note("damaged " + damage.apply(data(node)));
                });
    }

    void restore(String site, Path backup) throws Throwable {
        List<String> nodes = deployment.layout.nodes(site);
        destroy(
                nodes,
                () -> {
                    deployment.listAllNodes();
                    restore(nodes, backup, 1L << 44);
                });
        // The quarantine keeps a damaged store, whose messages must not count as surviving.
        nodes.forEach(damaged::remove);
    }

    /** Starts over with a wider gap if a node asks for one, as an operator would. */
    private void restore(List<String> nodes, Path backup, long gap) throws IOException {
        try {
            for (String node : nodes) {
                deployment
                        .node(node)
                        .execute(
                                "backup",
                                "restore",
                                backup.toString(),
                                "--replace",
                                "--offset-gap=" + gap);
            }
        } catch (NodeApi.Refused e) {
            Matcher wider = Pattern.compile("Add --offset-gap (\\d+)").matcher(e.getMessage());
            if (!wider.find()) {
                throw e;
            }
            restore(nodes, backup, Long.parseLong(wider.group(1)));
        }
    }

    void repaired() {
        damaged.clear();
    }

    private void replace(String node, DiskImage image) throws Throwable {
        destroy(List.of(node), () -> image.writeTo(data(node)));
    }

    /**
     * Kills the nodes and applies a change that destroys data on their disks. If the change
     * destroys the last copy of a message, the message loss check ignores that message. Messages
     * that were lost earlier still fail the test.
     */
    private void destroy(List<String> nodes, Executable change) throws Throwable {
        deployment.kill(nodes);
        BitSet lost = new BitSet();
        for (String node : nodes) {
            lost.or(MessageLedger.messagesOn(image(node)));
        }
        change.execute();
        for (String node : deployment.layout.brokers()) {
            if (!damaged.contains(node)) {
                lost.andNot(MessageLedger.messagesOn(image(node)));
            }
        }
        ledger.destroyed(lost);
        if (!lost.isEmpty()) {
            transcript.note(lost.cardinality() + " messages are on no intact disk");
        }
    }

    private DiskImage image(String node) throws IOException {
        boolean wasPaused = producers.setPaused(true);
        try {
            return DiskImage.of(data(node));
        } finally {
            producers.setPaused(wasPaused);
        }
    }

    private Path data(String node) {
        return deployment.node(node).data();
    }
}
