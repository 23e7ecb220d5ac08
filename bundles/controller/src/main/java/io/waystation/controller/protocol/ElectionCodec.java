package io.waystation.controller.protocol;

import io.waystation.controller.Election;
import io.waystation.controller.Election.Cause;
import io.waystation.controller.Election.Times;
import io.waystation.controller.Election.Votes;
import io.waystation.controller.Elections;
import io.waystation.spi.GroupName;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes and decodes the election history, with the fields in the order of the records'
 * components.
 */
final class ElectionCodec {
    private ElectionCodec() {}

    static void write(Encoder out, Elections elections) {
        out.each(
                elections.byGroup().entrySet(),
                (each, group) ->
                        each.group(group.getKey()).each(group.getValue(), ElectionCodec::write));
    }

    static Elections elections(Decoder in) {
        Map<GroupName, List<Election>> byGroup = new TreeMap<>();
        in.each(each -> byGroup.put(each.group(), each.each(ElectionCodec::election)));
        return new Elections(byGroup);
    }

    static void write(Encoder out, Election election) {
        Times times = election.times();
        out.term(election.term())
                .nullableNode(election.master())
                .text(election.cause().name())
                .number(times.lost())
                .number(times.noticed())
                .number(times.elected())
                .number(times.served())
                .number(election.votes().agreed())
                .number(election.votes().total())
                .each(
                        election.truncated().entrySet(),
                        (each, cut) -> each.node(cut.getKey()).number(cut.getValue()));
    }

    static Election election(Decoder in) {
        return new Election(
                in.term(),
                in.nullableNode(),
                cause(in.text()),
                new Times(in.number(), in.number(), in.number(), in.number()),
                new Votes((int) in.number(), (int) in.number()),
                RecordCodec.map(in.each(each -> Map.entry(each.node(), each.number()))));
    }

    /** Parses a cause. A name from a newer release maps to {@link Cause#UNKNOWN}. */
    private static Cause cause(String name) {
        for (Cause cause : Cause.values()) {
            if (cause.name().equals(name)) {
                return cause;
            }
        }
        return Cause.UNKNOWN;
    }
}
