package io.waystation.spi.store;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.file.DurableFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A broker group that was restored from a backup but is not listed in the {@code broker.groups}
 * setting, so the new cluster still has to create it. Immutable.
 *
 * @param members the nodes that have restored the group's store
 */
public record RestoredGroup(GroupName name, String strategy, List<NodeId> members) {
    /**
     * The name of the file in the data directory that lists the restored groups, with one line
     * {@code name strategy node node...} per group.
     */
    public static final String PENDING = "restored-groups";

    public RestoredGroup {
        members = List.copyOf(members);
    }

    /**
     * Durably replaces the file that lists the restored groups, or deletes it if there are none.
     */
    public static void write(Path file, List<RestoredGroup> groups) throws IOException {
        if (groups.isEmpty()) {
            DurableFiles.delete(file);
            return;
        }
        StringBuilder text = new StringBuilder();
        for (RestoredGroup group : groups) {
            text.append(group.name).append(' ').append(group.strategy);
            group.members.forEach(node -> text.append(' ').append(node));
            text.append('\n');
        }
        DurableFiles.replace(file, text.toString());
    }

    /**
     * Reads the file that lists the restored groups. Throws an {@link IOException} if a line is
     * malformed.
     */
    public static List<RestoredGroup> read(Path file) throws IOException {
        List<RestoredGroup> groups = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            String[] words = line.split(" ", -1);
            if (words.length < 3) {
                throw new IOException(file + " is damaged. Restore the backup again");
            }
            groups.add(
                    new RestoredGroup(
                            new GroupName(words[0]),
                            words[1],
                            Stream.of(words).skip(2).map(NodeId::new).toList()));
        }
        return groups;
    }
}
