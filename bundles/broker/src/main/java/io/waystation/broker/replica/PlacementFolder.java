package io.waystation.broker.replica;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.file.DurableFiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers, beside the groups' folders, which nodes have a replica of a group since that was
 * changed by command: {@code GROUP.members}, names between {@code +}. Failures are {@code FATAL}.
 */
public final class PlacementFolder {
    private static final String MEMBERS = ".members";

    private final Path folder;

    /**
     * @param folder of all groups of the node
     */
    public PlacementFolder(Path folder) {
        this.folder = folder;
    }

    /** What was kept last; empty: the node's settings hold. */
    public Optional<List<NodeId>> members(GroupName group) {
        Path file = file(group);
        try {
            return Files.exists(file)
                    ? Optional.of(
                            Stream.of(Files.readString(file).strip().split("\\+", -1))
                                    .map(NodeId::new)
                                    .toList())
                    : Optional.empty();
        } catch (IOException e) {
            throw failed(file, e);
        }
    }

    /** Durable on return. */
    public void keep(GroupName group, List<NodeId> members) {
        String names = members.stream().map(NodeId::value).collect(Collectors.joining("+"));
        byte[] text = (names + "\n").getBytes(StandardCharsets.US_ASCII);
        try {
            Files.createDirectories(folder);
            DurableFiles.replace(file(group), text);
        } catch (IOException e) {
            throw failed(file(group), e);
        }
    }

    private Path file(GroupName group) {
        return folder.resolve(group.value() + MEMBERS);
    }

    private static WaystationException failed(Path path, IOException e) {
        return new WaystationException(Category.FATAL, path + " cannot be used: " + e, e);
    }
}
