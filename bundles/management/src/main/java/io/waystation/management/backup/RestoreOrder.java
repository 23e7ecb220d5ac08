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
 * A request to restore a group from a backup at this node's next start. It is deferred because a
 * restore needs the store to be closed.
 *
 * @param folder the backup's directory
 * @param position the log position up to which data is restored, exclusive
 * @param who the user who requested the restore
 * @param from the address from which the request came
 */
public record RestoreOrder(String group, String folder, long position, String who, String from) {

    /**
     * The name of the file that holds the restore request. The node's launcher reads it at startup,
     * and adds the failure reason if the restore fails.
     */
    private static final String FILE = "restore";

    private static final String ENDED = "restore.done";
    private static final String SEPARATOR = " = ";

    /**
     * Writes the request file.
     *
     * @param data this node's data directory
     */
    void write(Path data) {
        SecretFile.write(
                data.resolve(FILE),
                "folder = %s%ngroup = %s%nposition = %s%nwho = %s%nfrom = %s%n"
                        .formatted(folder, group, position, who, from));
    }

    /**
     * Reports the result of the restore that ran during the node's last start, if there was one,
     * and deletes the result file.
     *
     * @param ended called once with the request and the failure reason, which is empty on success
     */
    public static void consumeResult(Path data, BiConsumer<RestoreOrder, String> ended) {
        Path file = data.resolve(ENDED);
        if (!Files.exists(file)) {
            return;
        }
        try {
            Map<String, String> fields = new HashMap<>();
            for (String line : Files.readAllLines(file)) {
                String[] parts = line.split(SEPARATOR, 2);
                fields.put(parts[0], parts.length > 1 ? parts[1] : "");
            }
            Files.delete(file);
            ended.accept(
                    new RestoreOrder(
                            fields.getOrDefault("group", ""),
                            fields.getOrDefault("folder", ""),
                            Long.parseLong(fields.getOrDefault("position", "0")),
                            fields.getOrDefault("who", ""),
                            fields.getOrDefault("from", "")),
                    fields.getOrDefault("failure", ""));
        } catch (IOException e) {
            throw new ManagementException(Reason.FAILED, file + " cannot be used: " + e, e);
        }
    }
}
