package io.waystation.management.backup;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.state.SecretFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A backup that the next start of this node makes the data of its group: that takes a closed store.
 *
 * @param folder of the backup
 * @param position everything before it is there afterwards
 * @param who wants it
 * @param from the address from which they came
 */
public record RestoreOrder(String group, String folder, long position, String who, String from) {

    /** The launcher looks for it, and adds why it has failed. */
    private static final String FILE = "restore";

    private static final String ENDED = "restore.done";
    private static final String BETWEEN = " = ";

    /**
     * @param data of this node
     */
    void give(Path data) {
        SecretFile.write(
                data.resolve(FILE),
                "folder = %s%ngroup = %s%nposition = %s%nwho = %s%nfrom = %s%n"
                        .formatted(folder, group, position, who, from));
    }

    /**
     * Looks whether the last start has carried one out.
     *
     * @param ended gets it once, with why it has failed; empty: it has not
     */
    public static void lookBack(Path data, BiConsumer<RestoreOrder, String> ended) {
        Path file = data.resolve(ENDED);
        if (!Files.exists(file)) {
            return;
        }
        try {
            Map<String, String> said = new HashMap<>();
            for (String line : Files.readAllLines(file)) {
                String[] parts = line.split(BETWEEN, 2);
                said.put(parts[0], parts.length > 1 ? parts[1] : "");
            }
            Files.delete(file);
            ended.accept(
                    new RestoreOrder(
                            said.getOrDefault("group", ""),
                            said.getOrDefault("folder", ""),
                            Long.parseLong(said.getOrDefault("position", "0")),
                            said.getOrDefault("who", ""),
                            said.getOrDefault("from", "")),
                    said.getOrDefault("failure", ""));
        } catch (IOException e) {
            throw new ManagementException(Reason.FAILED, file + " cannot be used: " + e, e);
        }
    }
}
