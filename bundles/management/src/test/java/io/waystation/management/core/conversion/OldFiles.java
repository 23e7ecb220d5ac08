package io.waystation.management.core.conversion;

import io.waystation.controller.KeyValues;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.BrokerEntries;
import io.waystation.management.core.state.ChecksummedFile;
import io.waystation.management.core.state.H2Database;
import io.waystation.management.core.state.ValueFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;

/** Writes users and settings as the releases before 1.0.0 did. */
public final class OldFiles {
    private OldFiles() {}

    /** Replaces a node's image with the rows, the file and the brokers' copy. */
    public static void write(Path data, KeyValues stored) throws IOException, SQLException {
        Files.deleteIfExists(data.resolve("metadata"));
        Files.deleteIfExists(data.resolve("metadata.spare"));
        writeRows(data, stored);
        ChecksummedFile.write(
                data.resolve("management/key-values"),
                out -> {
                    out.writeLong(stored.revision());
                    out.writeInt(stored.values().size());
                    for (Map.Entry<String, String> entry : stored.values().entrySet()) {
                        out.writeUTF(entry.getKey());
                        out.writeUTF(entry.getValue());
                    }
                });
        ValueFile.write(data.resolve("client-access"), BrokerEntries.select(stored.values()));
        ValueFile.write(data.resolve("client-protocols"), Map.of("setting.PROTOCOLS", "all"));
    }

    /** Writes only the rows, which are all that the first release has. */
    public static void writeRows(Path data, KeyValues stored) throws SQLException {
        try (H2Database rows = NodeMetadata.openDatabase(data.resolve("management"))) {
            boolean _ = rows.update("insert into key_value_revision values (?)", stored.revision());
            for (Map.Entry<String, String> entry : stored.values().entrySet()) {
                boolean _ =
                        rows.update(
                                "insert into key_value values (?, ?)",
                                entry.getKey(),
                                entry.getValue());
            }
        }
    }
}
