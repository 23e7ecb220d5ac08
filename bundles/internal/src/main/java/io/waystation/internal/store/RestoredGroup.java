package io.waystation.internal.store;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A broker group that was restored from a backup but is not listed in the {@code broker.groups}
 * setting, so the new cluster still has to create it. Immutable.
 *
 * @param members the nodes that have restored the group's store
 */
public record RestoredGroup(GroupName name, String strategy, List<NodeId> members) {
    /**
     * The name of the file in the data directory that lists the restored groups, with one line
     * {@code name strategy node node...} per group. A first line holds the checksum of the others;
     * earlier releases did not write it.
     */
    public static final String PENDING = "restored-groups";

    private static final String CHECKSUM = "#crc32c ";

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
        DurableFiles.replace(file, withChecksum(text.toString()));
    }

    private static String withChecksum(String content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content.getBytes(StandardCharsets.UTF_8));
        return CHECKSUM + Long.toHexString(checksum.getValue()) + "\n" + content;
    }

    /**
     * Reads the file that lists the restored groups.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if the file is damaged
     * @throws IOException if it cannot be read
     */
    public static List<RestoredGroup> read(Path file) throws IOException {
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        String content = text.startsWith(CHECKSUM) ? text.substring(text.indexOf('\n') + 1) : text;
        String damaged = "%s is damaged. Restore the backup again";
        Check.input(
                !content.isEmpty()
                        && (!text.startsWith(CHECKSUM) || text.equals(withChecksum(content))),
                damaged,
                file);
        List<RestoredGroup> groups = new ArrayList<>();
        for (String line : content.lines().toList()) {
            String[] words = line.split(" ", -1);
            Check.input(words.length >= 3, damaged, file);
            groups.add(
                    new RestoredGroup(
                            new GroupName(words[0]),
                            words[1],
                            Stream.of(words).skip(2).map(NodeId::new).toList()));
        }
        return groups;
    }
}
