package io.waystation.controller.protocol;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.Elections;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.GroupRecord.Phase;
import io.waystation.controller.KeyValues;
import io.waystation.controller.Registration;
import io.waystation.controller.Revision;
import io.waystation.controller.Revision.Change;
import io.waystation.controller.VoterSet;
import io.waystation.internal.cluster.FormatVersion;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Reach;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes and decodes the controller's state for its database, snapshots and messages. Fields are
 * written in the order of the records' components. Stateless.
 */
public final class RecordCodec {
    private static final int VERSION = 4;

    /**
     * Format version 3, which lacks the reserved positions and the election history. It has an
     * unused flag in place of the unclean candidate.
     */
    private static final int VERSION_WITHOUT_RESERVATIONS = 3;

    /**
     * Format version 2. Unlike version 3, it has no strategy epochs, key-value store or voter set.
     */
    private static final int VERSION_WITHOUT_EPOCHS = 2;

    /** Format version 1. Unlike version 2, it has no group options or configuration document. */
    private static final int VERSION_WITHOUT_OPTIONS = 1;

    private static final int ADOPTING = 0;
    private static final int IN_DOUBT = 1;
    private static final int SETTLED = 2;

    private RecordCodec() {}

    /** Encodes a group for storage, preceded by the format version. */
    public static ByteBuffer encode(GroupRecord group) {
        Encoder out = new Encoder();
        write(out, group);
        return out.finish();
    }

    /**
     * Decodes a stored group.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it is malformed or has an
     *     unsupported version
     */
    public static GroupRecord decode(ByteBuffer bytes) {
        return Decoder.decodeFully(bytes, RecordCodec::read);
    }

    /** Encodes the configuration document for storage, preceded by the format version. */
    public static ByteBuffer encode(Configuration configuration) {
        Encoder out = new Encoder().tag(VERSION);
        write(out, configuration);
        return out.finish();
    }

    /**
     * Decodes a stored configuration document.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it is malformed or has an
     *     unsupported version
     */
    public static Configuration decodeConfiguration(ByteBuffer bytes) {
        return Decoder.decodeFully(
                bytes,
                in -> {
                    version(in);
                    return configuration(in);
                });
    }

    /** Encodes the key-value store for storage, preceded by the format version. */
    public static ByteBuffer encode(KeyValues keyValues) {
        Encoder out = new Encoder().tag(VERSION);
        write(out, keyValues);
        return out.finish();
    }

    /** Encodes the election history for storage, preceded by the format version. */
    public static ByteBuffer encode(Elections elections) {
        Encoder out = new Encoder().tag(VERSION);
        ElectionCodec.write(out, elections);
        return out.finish();
    }

    /**
     * Decodes a stored election history.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it is malformed or has an
     *     unsupported version
     */
    public static Elections decodeElections(ByteBuffer bytes) {
        return Decoder.decodeFully(
                bytes,
                in -> {
                    int _ = version(in);
                    return ElectionCodec.elections(in);
                });
    }

    /** Encodes the voter set for storage, preceded by the format version. */
    public static ByteBuffer encode(VoterSet voters) {
        Encoder out = new Encoder().tag(VERSION);
        write(out, voters);
        return out.finish();
    }

    /**
     * Decodes a stored key-value store.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it is malformed or has an
     *     unsupported version
     */
    public static KeyValues decodeKeyValues(ByteBuffer bytes) {
        return Decoder.decodeFully(
                bytes,
                in -> {
                    int _ = version(in);
                    return keyValues(in);
                });
    }

    private static void write(Encoder out, KeyValues keyValues) {
        out.number(keyValues.revision())
                .texts(keyValues.values())
                .each(keyValues.recentRequestIds(), Encoder::number);
    }

    private static KeyValues keyValues(Decoder in) {
        return new KeyValues(in.number(), in.texts(), in.each(Decoder::number));
    }

    /**
     * Decodes a stored voter set.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it is malformed or has an
     *     unsupported version
     */
    public static VoterSet decodeVoters(ByteBuffer bytes) {
        return Decoder.decodeFully(
                bytes,
                in -> {
                    version(in);
                    return voters(in);
                });
    }

    /** Encodes a snapshot of the whole state after the command at the given log index. */
    public static ByteBuffer encode(long index, ControllerState state) {
        Encoder out = new Encoder().tag(VERSION).number(index);
        write(out, state);
        TopologyCodec.writeTrailer(out, state.topology());
        return out.finish();
    }

    /**
     * Decodes a snapshot.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it is malformed or has an
     *     unsupported version
     */
    public static Snapshot decodeSnapshot(ByteBuffer bytes) {
        return Decoder.decodeFully(
                bytes,
                in -> {
                    int version = version(in);
                    return new Snapshot(
                            in.number(), state(in, version).with(TopologyCodec.trailer(in)));
                });
    }

    /**
     * The controller's state at a log index.
     *
     * @param index the index of the last applied command
     */
    public record Snapshot(long index, ControllerState state) {}

    static void write(Encoder out, ControllerState state) {
        out.each(state.groups().values(), RecordCodec::write);
        write(out, state.configuration());
        write(out, state.keyValues());
        write(out, state.voters());
        ElectionCodec.write(out, state.elections());
    }

    static ControllerState state(Decoder in) {
        return state(in, VERSION);
    }

    private static ControllerState state(Decoder in, int version) {
        List<GroupRecord> groups = in.each(RecordCodec::read);
        Configuration configuration =
                version == VERSION_WITHOUT_OPTIONS ? Configuration.EMPTY : configuration(in);
        boolean isOld = version <= VERSION_WITHOUT_EPOCHS;
        KeyValues keyValues = isOld ? KeyValues.EMPTY : keyValues(in);
        VoterSet voters = isOld ? VoterSet.NONE : voters(in);
        Elections elections =
                version <= VERSION_WITHOUT_RESERVATIONS
                        ? Elections.NONE
                        : ElectionCodec.elections(in);
        return ControllerState.of(groups, configuration, voters).with(keyValues).with(elections);
    }

    static void write(Encoder out, VoterSet voters) {
        write(out.number(voters.version()), voters.members());
    }

    static VoterSet voters(Decoder in) {
        return new VoterSet(in.number(), members(in));
    }

    static void write(Encoder out, Map<NodeId, Integer> members) {
        out.each(
                members.entrySet(),
                (each, member) -> each.node(member.getKey()).number(member.getValue()));
    }

    static Map<NodeId, Integer> members(Decoder in) {
        return map(in.each(each -> Map.entry(each.node(), (int) each.number())));
    }

    private static void write(Encoder out, Configuration configuration) {
        out.texts(configuration.values())
                .each(
                        configuration.history(),
                        (each, revision) ->
                                each.number(revision.number())
                                        .number(revision.requestId())
                                        .text(revision.author())
                                        .number(revision.timeMs())
                                        .number(revision.rolledBackTo())
                                        .each(revision.changes().entrySet(), RecordCodec::change));
    }

    private static void change(Encoder out, Map.Entry<String, Change> change) {
        out.text(change.getKey())
                .nullable(change.getValue().before(), Encoder::text)
                .nullable(change.getValue().after(), Encoder::text);
    }

    private static Configuration configuration(Decoder in) {
        return new Configuration(in.texts(), in.each(RecordCodec::revision));
    }

    private static Revision revision(Decoder in) {
        return new Revision(
                in.number(), in.number(), in.text(), in.number(), in.number(), changes(in));
    }

    private static Map<String, Change> changes(Decoder in) {
        Map<String, Change> changes = new TreeMap<>();
        in.each(each ->
                changes.put(
                        each.text(),
                        new Change(each.nullable(Decoder::text), each.nullable(Decoder::text))));
        return changes;
    }

    static void write(Encoder out, GroupRecord group) {
        out.tag(VERSION)
                .group(group.group())
                .each(group.members(), Encoder::node)
                .number(group.version())
                .term(group.term())
                .nullableNode(group.master())
                .tag(
                        switch (group.phase()) {
                            case ADOPTING -> ADOPTING;
                            case IN_DOUBT -> IN_DOUBT;
                            case SETTLED -> SETTLED;
                        })
                .each(group.inSync(), Encoder::node)
                .each(group.leftInDoubt(), Encoder::node)
                .each(group.registrations().entrySet(), RecordCodec::write)
                .nullableNode(group.uncleanCandidate())
                .texts(group.options());
        write(out, group.strategyEpoch());
        write(out, group.reservedPositions());
    }

    static GroupRecord read(Decoder in) {
        int version = version(in);
        return new GroupRecord(
                in.group(),
                in.each(Decoder::node),
                in.number(),
                in.term(),
                in.nullableNode(),
                phase(in.tag()),
                new HashSet<>(in.each(Decoder::node)),
                new HashSet<>(in.each(Decoder::node)),
                map(in.each(RecordCodec::registration)),
                version <= VERSION_WITHOUT_RESERVATIONS
                        ? discardFlag(in.flag())
                        : in.nullableNode(),
                version == VERSION_WITHOUT_OPTIONS ? Map.of() : in.texts(),
                version <= VERSION_WITHOUT_EPOCHS ? Era.FIRST : strategyEpoch(in),
                version <= VERSION_WITHOUT_RESERVATIONS ? Reach.ANY : reservedPositions(in));
    }

    /** Discards an obsolete flag of the older formats, and returns null. */
    private static @Nullable NodeId discardFlag(boolean unused) {
        return null;
    }

    private static void write(Encoder out, Reach reservation) {
        out.number(reservation.start()).number(reservation.limit());
    }

    private static Reach reservedPositions(Decoder in) {
        return new Reach(in.number(), in.number());
    }

    static void write(Encoder out, Era epoch) {
        out.text(epoch.strategy()).flag(epoch.isSelfElected()).term(epoch.since());
        write(out, epoch.start());
        out.each(
                epoch.founders().entrySet(),
                (each, member) -> each.node(member.getKey()).text(member.getValue()));
    }

    static Era strategyEpoch(Decoder in) {
        return new Era(
                in.text(),
                in.flag(),
                in.term(),
                end(in),
                map(in.each(each -> Map.entry(each.node(), each.text()))));
    }

    private static int version(Decoder in) {
        int version = in.tag();
        FormatVersion.rejectNewer(Category.ERROR, "A controller record", version, VERSION);
        Check.input(
                version >= VERSION_WITHOUT_OPTIONS,
                "a record of version %s of the controller",
                version);
        return version;
    }

    private static Phase phase(int number) {
        return switch (number) {
            case ADOPTING -> Phase.ADOPTING;
            case IN_DOUBT -> Phase.IN_DOUBT;
            case SETTLED -> Phase.SETTLED;
            default -> throw Decoder.unknown("phase of a group", number);
        };
    }

    private static void write(Encoder out, Map.Entry<NodeId, Registration> entry) {
        Registration registration = entry.getValue();
        out.node(entry.getKey()).number(registration.number()).number(registration.incarnation());
        write(out, registration.report());
        write(out, registration.trustedIdentity());
        out.flag(registration.mayLackTail());
    }

    private static Map.Entry<NodeId, Registration> registration(Decoder in) {
        return Map.entry(
                in.node(),
                new Registration(in.number(), in.number(), report(in), identity(in), in.flag()));
    }

    static void write(Encoder out, GroupDecision decision) {
        out.group(decision.group())
                .number(decision.version())
                .term(decision.term())
                .nullableNode(decision.master())
                .each(decision.inSync(), Encoder::node)
                .each(
                        decision.members().entrySet(),
                        (each, member) -> each.node(member.getKey()).number(member.getValue()))
                .texts(decision.options());
        write(out, decision.era());
        write(out, decision.reach());
    }

    static GroupDecision decision(Decoder in) {
        return new GroupDecision(
                in.group(),
                in.number(),
                in.term(),
                in.nullableNode(),
                new HashSet<>(in.each(Decoder::node)),
                map(in.each(each -> Map.entry(each.node(), each.number()))),
                in.texts(),
                strategyEpoch(in),
                reservedPositions(in));
    }

    static void write(Encoder out, ReplicaReport report) {
        write(out, report.identity());
        write(out, report.end());
    }

    static ReplicaReport report(Decoder in) {
        return new ReplicaReport(identity(in), end(in));
    }

    private static void write(Encoder out, ReplicaIdentity identity) {
        out.text(identity.replicaId())
                .text(identity.diskId())
                .text(identity.bootId())
                .flag(identity.stoppedCleanly())
                .flag(identity.forcesToDevice());
    }

    private static ReplicaIdentity identity(Decoder in) {
        return new ReplicaIdentity(in.text(), in.text(), in.text(), in.flag(), in.flag());
    }

    static void write(Encoder out, LogEnd end) {
        out.number(end.index()).term(end.term()).number(end.position());
    }

    static LogEnd end(Decoder in) {
        return new LogEnd(in.number(), in.term(), in.number());
    }

    static <T> Map<NodeId, T> map(List<Map.Entry<NodeId, T>> entries) {
        Map<NodeId, T> map = new TreeMap<>();
        entries.forEach(entry -> map.put(entry.getKey(), entry.getValue()));
        return map;
    }
}
