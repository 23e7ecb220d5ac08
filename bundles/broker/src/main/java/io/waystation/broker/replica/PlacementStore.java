package io.waystation.broker.replica;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Persists the list of nodes that host a group's replicas, once an administrative command has
 * changed that list. The file {@code GROUP.members}, next to the groups' directories, holds the
 * node ids separated by {@code +}. I/O errors are thrown with the category {@code FATAL}.
 */
public final class PlacementStore {
    private static final String MEMBERS = ".members";

    private final Path directory;

    /** Creates an instance for the directory that contains the stores of all groups. */
    public PlacementStore(Path directory) {
        this.directory = directory;
    }

    /** Returns the members that were last saved, or empty if the node's settings apply. */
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

    /** Saves a group's members durably. */
    public void save(GroupName group, List<NodeId> members) {
        String names = members.stream().map(NodeId::value).collect(Collectors.joining("+"));
        byte[] text = (names + "\n").getBytes(StandardCharsets.US_ASCII);
        try {
            Files.createDirectories(directory);
            DurableFiles.replace(file(group), text);
        } catch (IOException e) {
            throw failed(file(group), e);
        }
    }

    private Path file(GroupName group) {
        return directory.resolve(group.value() + MEMBERS);
    }

    private static WaystationException failed(Path path, IOException e) {
        return new WaystationException(Category.FATAL, path + " cannot be used: " + e, e);
    }
}
