package io.waystation.internal.status;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a replica reports about its disk and the users of its storage.
 *
 * @param freeBytes the space that is left until all sends are refused
 * @param secondsUntilFull the time until then at the recent net growth, {@link #UNKNOWN} or {@link
 *     #NEVER}
 * @param holdings those that need attention, and then the largest
 * @param omitted the number of further holdings
 * @param lacksJms whether the group has JMS destinations that this replica cannot measure now
 */
public record StorageStatus(
        long totalBytes,
        long freeBytes,
        long secondsUntilFull,
        List<Holding> holdings,
        int omitted,
        boolean lacksJms) {
    /** The disk has not been observed for long enough. */
    public static final long UNKNOWN = -1;

    /** The use of the disk is not growing. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The maximum number of holdings in one status. */
    public static final int HOLDINGS_MAX = 1_000;

    public StorageStatus {
        holdings = List.copyOf(holdings);
    }

    /** Returns the text table of a response. Later releases may append fields to its values. */
    public Map<String, String> encode() {
        Map<String, String> table = new LinkedHashMap<>();
        table.put("disk", join(totalBytes, freeBytes, secondsUntilFull, omitted, lacksJms));
        for (int i = 0; i < holdings.size(); i++) {
            Holding each = holdings.get(i);
            table.put(
                    Integer.toString(i),
                    join(
                            each.kind(),
                            each.name(),
                            each.bytes(),
                            each.heldBytes(),
                            each.heldBy(),
                            each.quotaBytes(),
                            each.isMeasured(),
                            each.isRefused()));
        }
        return table;
    }

    /** Decodes the result of {@link #encode}. */
    public static StorageStatus decode(Map<String, String> table) {
        List<Holding> holdings = new ArrayList<>();
        for (int i = 0; table.containsKey(Integer.toString(i)); i++) {
            String[] row = split(table, Integer.toString(i));
            holdings.add(
                    new Holding(
                            row[0],
                            row[1],
                            Long.parseLong(row[2]),
                            Long.parseLong(row[3]),
                            row[4],
                            Long.parseLong(row[5]),
                            Boolean.parseBoolean(row[6]),
                            Boolean.parseBoolean(row[7])));
        }
        String[] disk = split(table, "disk");
        return new StorageStatus(
                Long.parseLong(disk[0]),
                Long.parseLong(disk[1]),
                Long.parseLong(disk[2]),
                holdings,
                Integer.parseInt(disk[3]),
                Boolean.parseBoolean(disk[4]));
    }

    private static String join(Object... fields) {
        return Stream.of(fields)
                .map(field -> field.toString().replace('\t', ' '))
                .collect(Collectors.joining("\t"));
    }

    private static String[] split(Map<String, String> table, String key) {
        return Objects.requireNonNull(table.get(key), key).split("\t", -1);
    }
}
