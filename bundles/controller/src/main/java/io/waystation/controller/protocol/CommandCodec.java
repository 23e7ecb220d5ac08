package io.waystation.controller.protocol;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.ChangeTopology;
import io.waystation.controller.ChangeVoters;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupCommand.AlterInSync;
import io.waystation.controller.GroupCommand.ChangeStrategy;
import io.waystation.controller.GroupCommand.Configure;
import io.waystation.controller.GroupCommand.Elect;
import io.waystation.controller.GroupCommand.ExtendPositionLimit;
import io.waystation.controller.GroupCommand.HandOver;
import io.waystation.controller.GroupCommand.PermitUnclean;
import io.waystation.controller.GroupCommand.Reaffirm;
import io.waystation.controller.GroupCommand.Register;
import io.waystation.controller.RecordElection;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.conversion.SharedLimits;
import io.waystation.internal.cluster.FormatVersion;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.NextEra;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;

/**
 * Encodes and decodes controller commands. The format is a version byte, a kind byte, and the
 * fields in the order of the record's components. A group command starts with its group. Stateless.
 */
public final class CommandCodec {
    private static final int VERSION = 1;

    private static final int CONFIGURE = 1;
    private static final int REGISTER = 2;
    private static final int ALTER_IN_SYNC = 3;
    private static final int ELECT = 4;
    private static final int REAFFIRM = 5;
    private static final int PERMIT_UNCLEAN = 6;
    private static final int HAND_OVER = 7;
    private static final int REPLACE_CONFIGURATION = 8;
    private static final int CHANGE_KEY_VALUES = 9;
    private static final int CHANGE_STRATEGY = 10;
    private static final int CHANGE_VOTERS = 11;
    private static final int EXTEND_POSITION_LIMIT = 12;
    private static final int RECORD_ELECTION = 13;
    private static final int CHANGE_TOPOLOGY = 14;
    private static final int CHANGE_KEY_VALUES_EXTENDED = 15;
    private static final int CHANGE_DOCUMENTS = 16;

    private CommandCodec() {}

    public static ByteBuffer encode(ControllerCommand command) {
        Encoder out = new Encoder();
        write(out, command);
        return out.finish();
    }

    /**
     * Decodes a command.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it is malformed or has an
     *     unsupported version
     */
    public static ControllerCommand decode(ByteBuffer bytes) {
        return Decoder.decodeFully(bytes, CommandCodec::read);
    }

    static void write(Encoder out, ControllerCommand command) {
        out.tag(VERSION).tag(kind(command));
        switch (command) {
            case GroupCommand groupCommand -> {
                out.group(groupCommand.group());
                write(out, groupCommand);
            }
            case ReplaceConfiguration replace ->
                    out.number(replace.requestId())
                            .text(replace.author())
                            .number(replace.timeMs())
                            .number(replace.expectedRevision())
                            .number(replace.rollsBackTo())
                            .texts(replace.values());
            case ChangeKeyValues change ->
                    out.number(change.requestId())
                            .number(change.expectedRevision())
                            .texts(change.changes());
            case ChangeVoters change ->
                    RecordCodec.write(out.number(change.expectedVersion()), change.members());
            case RecordElection note ->
                    ElectionCodec.write(out.group(note.group()), note.election());
            case ChangeTopology change -> TopologyCodec.write(out, change);
        }
    }

    private static void write(Encoder out, GroupCommand command) {
        switch (command) {
            case Configure configure -> out.each(configure.members(), Encoder::node);
            case Register register -> {
                out.node(register.node()).number(register.incarnation());
                RecordCodec.write(out, register.report());
            }
            case AlterInSync alter ->
                    out.node(alter.master())
                            .term(alter.term())
                            .number(alter.expectedVersion())
                            .each(alter.inSync(), Encoder::node);
            case Elect elect ->
                    out.number(elect.expectedVersion())
                            .node(elect.candidate())
                            .each(elect.ends().entrySet(), CommandCodec::write)
                            .flag(elect.isUnclean());
            case Reaffirm reaffirm -> out.number(reaffirm.expectedVersion());
            case PermitUnclean permit ->
                    out.number(permit.expectedVersion()).node(permit.candidate());
            case ExtendPositionLimit extend -> out.number(extend.limit());
            case HandOver handOver -> {
                out.node(handOver.master())
                        .term(handOver.term())
                        .number(handOver.expectedVersion())
                        .node(handOver.candidate());
                RecordCodec.write(out, handOver.end());
            }
            case ChangeStrategy change -> {
                out.node(change.master()).number(change.expectedVersion());
                write(out, change.next());
            }
        }
    }

    private static void write(Encoder out, NextEra next) {
        out.term(next.before()).term(next.term());
        RecordCodec.write(out, next.end());
        out.each(next.holders(), Encoder::node).text(next.strategy()).flag(next.isSelfElected());
    }

    private static NextEra nextEpoch(Decoder in) {
        return new NextEra(
                in.term(),
                in.term(),
                RecordCodec.end(in),
                new HashSet<>(in.each(Decoder::node)),
                in.text(),
                in.flag());
    }

    private static int kind(ControllerCommand command) {
        return switch (command) {
            case Configure configure -> CONFIGURE;
            case Register register -> REGISTER;
            case AlterInSync alter -> ALTER_IN_SYNC;
            case Elect elect -> ELECT;
            case Reaffirm reaffirm -> REAFFIRM;
            case PermitUnclean permit -> PERMIT_UNCLEAN;
            case ExtendPositionLimit extend -> EXTEND_POSITION_LIMIT;
            case HandOver handOver -> HAND_OVER;
            case ChangeStrategy change -> CHANGE_STRATEGY;
            case ReplaceConfiguration replace -> REPLACE_CONFIGURATION;
            case ChangeKeyValues change ->
                    switch (change.formerLimits()) {
                        case null -> CHANGE_DOCUMENTS;
                        case ORIGINAL -> CHANGE_KEY_VALUES;
                        case EXTENDED -> CHANGE_KEY_VALUES_EXTENDED;
                    };
            case ChangeVoters change -> CHANGE_VOTERS;
            case RecordElection note -> RECORD_ELECTION;
            case ChangeTopology change -> CHANGE_TOPOLOGY;
        };
    }

    private static void write(Encoder out, Map.Entry<NodeId, LogEnd> entry) {
        out.node(entry.getKey());
        RecordCodec.write(out, entry.getValue());
    }

    static ControllerCommand read(Decoder in) {
        int version = in.tag();
        FormatVersion.check("A controller command", version, VERSION);
        int kind = in.tag();
        return switch (kind) {
            case REPLACE_CONFIGURATION ->
                    new ReplaceConfiguration(
                            in.number(),
                            in.text(),
                            in.number(),
                            in.number(),
                            in.number(),
                            in.texts());
            case CHANGE_KEY_VALUES -> keyValues(in, SharedLimits.ORIGINAL);
            case CHANGE_KEY_VALUES_EXTENDED -> keyValues(in, SharedLimits.EXTENDED);
            case CHANGE_DOCUMENTS -> keyValues(in, null);
            case CHANGE_VOTERS -> new ChangeVoters(in.number(), RecordCodec.members(in));
            case RECORD_ELECTION -> new RecordElection(in.group(), ElectionCodec.election(in));
            case CHANGE_TOPOLOGY -> TopologyCodec.command(in);
            default -> read(in, kind, in.group());
        };
    }

    private static ChangeKeyValues keyValues(Decoder in, @Nullable SharedLimits limits) {
        return new ChangeKeyValues(in.number(), in.number(), in.texts(), limits);
    }

    private static GroupCommand read(Decoder in, int kind, GroupName group) {
        return switch (kind) {
            case CONFIGURE -> new Configure(group, in.each(Decoder::node));
            case REGISTER -> new Register(group, in.node(), in.number(), RecordCodec.report(in));
            case ALTER_IN_SYNC ->
                    new AlterInSync(
                            group,
                            in.node(),
                            in.term(),
                            in.number(),
                            new HashSet<>(in.each(Decoder::node)));
            case ELECT ->
                    new Elect(
                            group,
                            in.number(),
                            in.node(),
                            RecordCodec.map(
                                    in.each(each -> Map.entry(each.node(), RecordCodec.end(each)))),
                            in.flag());
            case REAFFIRM -> new Reaffirm(group, in.number());
            case PERMIT_UNCLEAN -> new PermitUnclean(group, in.number(), in.node());
            case EXTEND_POSITION_LIMIT -> new ExtendPositionLimit(group, in.number());
            case HAND_OVER ->
                    new HandOver(
                            group,
                            in.node(),
                            in.term(),
                            in.number(),
                            in.node(),
                            RecordCodec.end(in));
            case CHANGE_STRATEGY ->
                    new ChangeStrategy(group, in.node(), in.number(), nextEpoch(in));
            default -> throw Decoder.unknown("command", kind);
        };
    }
}
