package io.waystation.internal.mastership;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.LogMeta;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.LogEnd;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A replica's current strategy epoch ({@link Era}): the part of the log that is written under one
 * replication strategy. It is stored in the replica's log metadata.
 *
 * @param strategy the name of the replication strategy; empty in the first epoch
 * @param since a term that is lower than every term of this epoch
 * @param start the last valid frame of the previous epoch
 * @param founders the epoch's initial members
 * @param isFounder whether this replica is an initial member and still has the data that it had at
 *     the start of the epoch
 * @param committedIndex the last index known to be committed when the replica entered the epoch
 */
public record ReplicaEra(
        String strategy,
        Term since,
        LogEnd start,
        List<NodeId> founders,
        boolean isFounder,
        long committedIndex) {

    private static final String NAME = "era";
    private static final ReplicaEra FIRST =
            new ReplicaEra("", Term.NONE, LogEnd.EMPTY, List.of(), false, 0);

    public ReplicaEra {
        founders = List.copyOf(founders);
    }

    public boolean isFirst() {
        return since.equals(Term.NONE);
    }

    /**
     * Loads the strategy epoch from a log's metadata. Returns the initial epoch if none has been
     * saved.
     */
    public static ReplicaEra of(LogMeta meta) {
        byte[] saved = meta.get(NAME);
        if (saved == null) {
            return FIRST;
        }
        String[] lines = new String(saved, StandardCharsets.UTF_8).split("\n", -1);
        return new ReplicaEra(
                lines[0],
                new Term(Long.parseLong(lines[1])),
                new LogEnd(
                        Long.parseLong(lines[2]),
                        new Term(Long.parseLong(lines[3])),
                        Long.parseLong(lines[4])),
                nodes(lines[5]),
                Boolean.parseBoolean(lines[6]),
                Long.parseLong(lines[7]));
    }

    private static List<NodeId> nodes(String names) {
        return names.isEmpty() ? List.of() : Stream.of(names.split(",")).map(NodeId::new).toList();
    }

    private static String names(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(","));
    }

    /** Durably saves this strategy epoch in a log's metadata. */
    public void keep(LogMeta meta) {
        String text =
                Stream.of(
                                strategy,
                                since.value(),
                                start.index(),
                                start.term().value(),
                                start.position(),
                                names(founders),
                                isFounder,
                                committedIndex)
                        .map(String::valueOf)
                        .collect(Collectors.joining("\n"));
        meta.put(NAME, text.getBytes(StandardCharsets.UTF_8));
    }
}
