package io.waystation.replication.raft;

import io.waystation.internal.replication.ZonePolicy;
import io.waystation.spi.log.LogMeta;

import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/**
 * Stores the zone policy in the log's metadata, because a Raft group can elect a leader before the
 * controller is reachable. The format is one line {@code name=value} per option, in UTF-8.
 */
final class StoredZonePolicy {
    private static final String NAME = "zone-policy";

    private StoredZonePolicy() {}

    static ZonePolicy read(LogMeta meta) {
        byte[] stored = meta.get(NAME);
        String text = stored == null ? "" : new String(stored, StandardCharsets.UTF_8);
        return ZonePolicy.of(
                text.lines()
                        .map(line -> line.split("=", 2))
                        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
    }

    static void write(LogMeta meta, ZonePolicy policy) {
        String text =
                policy.asMap().entrySet().stream()
                        .map(option -> option.getKey() + "=" + option.getValue())
                        .collect(Collectors.joining("\n"));
        meta.put(NAME, text.getBytes(StandardCharsets.UTF_8));
    }
}
