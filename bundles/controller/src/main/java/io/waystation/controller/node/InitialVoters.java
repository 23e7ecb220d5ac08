package io.waystation.controller.node;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.BackupSettings;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file {@code initial-voters}, which names the voters with which a restored cluster created its
 * controller. It holds the same line twice, so that damage is detected: {@code 1 NODE NODE...},
 * where 1 is the format version.
 *
 * @param data the data directory
 */
record InitialVoters(Path data) {
    private static final Logger LOG = LoggerFactory.getLogger(InitialVoters.class);
    private static final String VERSION = "1 ";

    private Path file() {
        return data.resolve("initial-voters");
    }

    void write(List<NodeId> voters) throws IOException {
        String line =
                voters.stream().map(NodeId::value).collect(Collectors.joining(" ", VERSION, "\n"));
        DurableFiles.replace(file(), line + line);
    }

    /**
     * Returns the voters, or empty if the settings apply.
     *
     * @throws WaystationException ({@code FATAL}) if the file is damaged before the controller
     *     exists. Nodes that disagree about the voters could each create a controller
     */
    Optional<List<NodeId>> read() {
        if (Files.notExists(file())) {
            return Optional.empty();
        }
        try {
            List<String> lines = Files.readAllLines(file());
            Check.input(
                    lines.size() == 2
                            && lines.getFirst().equals(lines.getLast())
                            && lines.getFirst().startsWith(VERSION),
                    "it is damaged");
            return Optional.of(
                    Stream.of(lines.getFirst().split(" ")).skip(1).map(NodeId::new).toList());
        } catch (IOException | WaystationException e) {
            // The restored settings are deleted once the controller has imported them.
            if (Files.notExists(data.resolve(BackupSettings.PENDING))) {
                LOG.warn("Ignoring {}, which is no longer needed: {}", file(), e.getMessage());
                return Optional.empty();
            }
            throw new WaystationException(
                    Category.FATAL,
                    "Cannot read %s (%s). Check the disk, then run 'waystation node reset --yes': the node rejoins the restored cluster"
                            .formatted(file(), e.getMessage()),
                    e);
        }
    }
}
