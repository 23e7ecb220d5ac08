package io.waystation.controller.protocol;

import io.waystation.controller.ControllerState;
import io.waystation.controller.KeyValues;
import io.waystation.controller.RecordElection;
import io.waystation.controller.admin.LastReplicaReport;
import io.waystation.controller.admin.ReplicaView;
import io.waystation.controller.protocol.Message.CommandRequest;
import io.waystation.controller.protocol.Message.DesiredStateRequest;
import io.waystation.controller.protocol.Message.DesiredStateResponse;
import io.waystation.controller.protocol.Message.ElectionRecorded;
import io.waystation.controller.protocol.Message.EmptyNodeNotice;
import io.waystation.controller.protocol.Message.GroupVote;
import io.waystation.controller.protocol.Message.GroupVoteRequest;
import io.waystation.controller.protocol.Message.HandOverRequest;
import io.waystation.controller.protocol.Message.HeartbeatRequest;
import io.waystation.controller.protocol.Message.HeartbeatResponse;
import io.waystation.controller.protocol.Message.MembershipRequest;
import io.waystation.controller.protocol.Message.MembershipResponse;
import io.waystation.controller.protocol.Message.PlacementUpdate;
import io.waystation.controller.protocol.Message.ReplicaHeartbeat;
import io.waystation.controller.protocol.Message.ReplicaResponse;
import io.waystation.controller.protocol.Message.ReplicaUnavailable;
import io.waystation.controller.protocol.Message.StateDeltaRequest;
import io.waystation.controller.protocol.Message.StateDeltaResponse;
import io.waystation.controller.protocol.Message.StateRequest;
import io.waystation.controller.protocol.Message.StateResponse;
import io.waystation.controller.protocol.Message.VoteRequest;
import io.waystation.controller.protocol.Message.VoteResponse;
import io.waystation.controller.protocol.Message.VoterSetUpdate;
import io.waystation.internal.cluster.FormatVersion;
import io.waystation.internal.mastership.Placement;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.GroupWish;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;

/**
 * Encodes and decodes messages. The format is a version byte, a kind byte, and the fields,
 * generally in the order of the record's components. Stateless.
 */
public final class MessageCodec {
    private static final int VERSION = 5;

    private static final int HEARTBEAT_REQUEST = 1;
    private static final int HEARTBEAT_RESPONSE = 2;
    private static final int COMMAND_REQUEST = 3;
    private static final int VOTE_REQUEST = 4;
    private static final int VOTE_RESPONSE = 5;
    private static final int STATE_REQUEST = 6;
    private static final int STATE_RESPONSE = 7;
    private static final int HAND_OVER_REQUEST = 8;
    private static final int PLACEMENT_UPDATE = 9;
    private static final int DESIRED_STATE_REQUEST = 10;
    private static final int DESIRED_STATE_RESPONSE = 11;
    private static final int VOTER_SET_UPDATE = 12;
    private static final int MEMBERSHIP_REQUEST = 13;
    private static final int MEMBERSHIP_RESPONSE = 14;
    private static final int EMPTY_NODE_NOTICE = 15;
    private static final int ELECTION_RECORDED = 16;
    private static final int REPLICA_UNAVAILABLE = 17;
    private static final int STATE_DELTA_REQUEST = 18;
    private static final int STATE_DELTA_RESPONSE = 19;

    private MessageCodec() {}

    public static ByteBuffer encode(Message message) {
        Encoder out = new Encoder().tag(VERSION);
        switch (message) {
            case HeartbeatRequest heartbeatRequest ->
                    out.tag(HEARTBEAT_REQUEST)
                            .number(heartbeatRequest.number())
                            .number(heartbeatRequest.voterSetVersion())
                            .each(heartbeatRequest.replicas(), MessageCodec::write);
            case HeartbeatResponse heartbeatResponse ->
                    write(out.tag(HEARTBEAT_RESPONSE), heartbeatResponse);
            case CommandRequest request -> {
                out.tag(COMMAND_REQUEST).flag(request.isForwarded());
                CommandCodec.write(out, request.command());
            }
            case VoteRequest voteRequest ->
                    out.tag(VOTE_REQUEST).each(voteRequest.groups(), MessageCodec::write);
            case VoteResponse voteResponse ->
                    out.tag(VOTE_RESPONSE).each(voteResponse.votes(), MessageCodec::write);
            case StateRequest stateRequest -> out.tag(STATE_REQUEST).number(stateRequest.number());
            case StateResponse stateResponse -> write(out.tag(STATE_RESPONSE), stateResponse);
            case StateDeltaRequest request ->
                    write(out.tag(STATE_DELTA_REQUEST).number(request.number()), request.known());
            case StateDeltaResponse response ->
                    write(
                            out.tag(STATE_DELTA_RESPONSE)
                                    .nullable(response.keyValues(), MessageCodec::write),
                            response.response());
            case HandOverRequest handOver ->
                    out.tag(HAND_OVER_REQUEST)
                            .group(handOver.group())
                            .number(handOver.version())
                            .node(handOver.candidate());
            case PlacementUpdate placementUpdate ->
                    out.tag(PLACEMENT_UPDATE)
                            .group(placementUpdate.placement().group())
                            .each(placementUpdate.placement().members(), Encoder::node);
            case DesiredStateRequest desiredStateRequest ->
                    out.tag(DESIRED_STATE_REQUEST)
                            .group(desiredStateRequest.group())
                            .each(desiredStateRequest.members(), Encoder::node)
                            .texts(desiredStateRequest.options());
            case DesiredStateResponse desiredStateResponse -> {
                GroupWish desiredState = desiredStateResponse.desiredState();
                out.tag(DESIRED_STATE_RESPONSE)
                        .group(desiredStateResponse.group())
                        .each(desiredState.members(), Encoder::node)
                        .each(desiredState.drained(), Encoder::node)
                        .texts(desiredState.options());
                RecordCodec.write(out, desiredState.era());
            }
            case VoterSetUpdate voterSetUpdate ->
                    RecordCodec.write(out.tag(VOTER_SET_UPDATE), voterSetUpdate.voters());
            case MembershipRequest membershipRequest ->
                    out.tag(MEMBERSHIP_REQUEST).flag(membershipRequest.isIncluded());
            case MembershipResponse membershipResponse ->
                    out.tag(MEMBERSHIP_RESPONSE)
                            .number(membershipResponse.memberNumber())
                            .number(membershipResponse.voterSetVersion())
                            .flag(membershipResponse.isSettled());
            case EmptyNodeNotice notice -> out.tag(EMPTY_NODE_NOTICE);
            case ReplicaUnavailable unavailable ->
                    out.tag(REPLICA_UNAVAILABLE).group(unavailable.group());
            case ElectionRecorded recorded ->
                    ElectionCodec.write(
                            out.tag(ELECTION_RECORDED).group(recorded.note().group()),
                            recorded.note().election());
        }
        return out.finish();
    }

    /**
     * Decodes a message.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it is malformed or has an
     *     unsupported version
     */
    public static Message decode(ByteBuffer bytes) {
        return Decoder.decodeFully(bytes, MessageCodec::read);
    }

    private static Message read(Decoder in) {
        int version = in.tag();
        FormatVersion.check("A controller message", version, VERSION);
        int kind = in.tag();
        return switch (kind) {
            case HEARTBEAT_REQUEST ->
                    new HeartbeatRequest(
                            in.number(), in.number(), in.each(MessageCodec::replicaHeartbeat));
            case HEARTBEAT_RESPONSE ->
                    new HeartbeatResponse(
                            in.number(),
                            in.each(MessageCodec::replicaResponse),
                            in.hasRemaining() ? in.number() : 0);
            case COMMAND_REQUEST -> {
                boolean isForwarded = in.flag();
                yield new CommandRequest(CommandCodec.read(in), isForwarded);
            }
            case VOTE_REQUEST ->
                    new VoteRequest(
                            in.each(each -> new GroupVoteRequest(each.group(), each.number())));
            case VOTE_RESPONSE ->
                    new VoteResponse(
                            in.each(each ->
                                    new GroupVote(
                                            each.group(),
                                            each.number(),
                                            each.flag(),
                                            each.flag())));
            case STATE_REQUEST -> new StateRequest(in.number());
            case STATE_RESPONSE -> stateResponse(in);
            case STATE_DELTA_REQUEST -> new StateDeltaRequest(in.number(), keyValuesVersion(in));
            case STATE_DELTA_RESPONSE -> {
                KeyValueDelta delta = in.nullable(MessageCodec::keyValueDelta);
                yield new StateDeltaResponse(stateResponse(in), delta);
            }
            case HAND_OVER_REQUEST -> new HandOverRequest(in.group(), in.number(), in.node());
            case PLACEMENT_UPDATE ->
                    new PlacementUpdate(new Placement(in.group(), in.each(Decoder::node)));
            case DESIRED_STATE_REQUEST ->
                    new DesiredStateRequest(in.group(), in.each(Decoder::node), in.texts());
            case DESIRED_STATE_RESPONSE ->
                    new DesiredStateResponse(
                            in.group(),
                            new GroupWish(
                                    in.each(Decoder::node),
                                    new HashSet<>(in.each(Decoder::node)),
                                    in.texts(),
                                    RecordCodec.strategyEpoch(in)));
            case VOTER_SET_UPDATE -> new VoterSetUpdate(RecordCodec.voters(in));
            case MEMBERSHIP_REQUEST -> new MembershipRequest(in.flag());
            case MEMBERSHIP_RESPONSE ->
                    new MembershipResponse((int) in.number(), in.number(), in.flag());
            case EMPTY_NODE_NOTICE -> new EmptyNodeNotice();
            case REPLICA_UNAVAILABLE -> new ReplicaUnavailable(in.group());
            case ELECTION_RECORDED ->
                    new ElectionRecorded(
                            new RecordElection(in.group(), ElectionCodec.election(in)));
            default -> throw Decoder.unknown("message", kind);
        };
    }

    private static void write(Encoder out, ReplicaHeartbeat heartbeat) {
        out.group(heartbeat.group()).number(heartbeat.incarnation());
        RecordCodec.write(out, heartbeat.report());
        out.nullable(heartbeat.masterTerm(), Encoder::term).number(heartbeat.version());
        RecordCodec.write(out, heartbeat.end());
        out.texts(heartbeat.options()).number(heartbeat.limit());
    }

    private static void write(Encoder out, KeyValues.Version version) {
        out.number(version.revision()).number(version.requestId());
    }

    private static KeyValues.Version keyValuesVersion(Decoder in) {
        return new KeyValues.Version(in.number(), in.number());
    }

    private static void write(Encoder out, KeyValueDelta delta) {
        write(out, delta.base());
        out.number(delta.revision())
                .texts(delta.changes())
                .each(delta.recentRequestIds(), Encoder::number);
    }

    private static KeyValueDelta keyValueDelta(Decoder in) {
        return new KeyValueDelta(
                keyValuesVersion(in), in.number(), in.texts(), in.each(Decoder::number));
    }

    /** Writes a state response, which must be the end of its message. */
    private static void write(Encoder out, StateResponse response) {
        out.number(response.number()).nullableNode(response.leader());
        RecordCodec.write(out, response.state());
        out.each(response.replicas(), MessageCodec::write)
                .each(response.lastReports(), MessageCodec::write);
        TopologyCodec.writeTrailer(out, response.state().topology());
    }

    private static StateResponse stateResponse(Decoder in) {
        long number = in.number();
        NodeId leader = in.nullableNode();
        ControllerState state = RecordCodec.state(in);
        List<ReplicaView> replicas = in.each(MessageCodec::replica);
        List<LastReplicaReport> lastReports = in.each(MessageCodec::lastReport);
        return new StateResponse(
                number, leader, state.with(TopologyCodec.trailer(in)), replicas, lastReports);
    }

    private static ReplicaHeartbeat replicaHeartbeat(Decoder in) {
        return new ReplicaHeartbeat(
                in.group(),
                in.number(),
                RecordCodec.report(in),
                in.nullable(Decoder::term),
                in.number(),
                RecordCodec.end(in),
                in.texts(),
                in.number());
    }

    private static void write(Encoder out, LastReplicaReport report) {
        out.group(report.group())
                .node(report.node())
                .number(report.position())
                .number(report.limit())
                .number(report.ageMs());
    }

    private static LastReplicaReport lastReport(Decoder in) {
        return new LastReplicaReport(in.group(), in.node(), in.number(), in.number(), in.number());
    }

    private static void write(Encoder out, ReplicaView replica) {
        out.group(replica.group())
                .node(replica.node())
                .number(replica.version())
                .texts(replica.options());
        RecordCodec.write(out, replica.end());
    }

    private static ReplicaView replica(Decoder in) {
        return new ReplicaView(in.group(), in.node(), in.number(), in.texts(), RecordCodec.end(in));
    }

    /** An extension of 0 is omitted. */
    private static void write(Encoder out, HeartbeatResponse response) {
        out.number(response.number()).each(response.replicas(), MessageCodec::write);
        if (response.extensionNs() != 0) {
            out.number(response.extensionNs());
        }
    }

    private static void write(Encoder out, ReplicaResponse response) {
        out.group(response.group())
                .number(response.incarnation())
                .nullable(response.confirmedTerm(), Encoder::term)
                .nullable(response.newDecision(), RecordCodec::write);
    }

    private static ReplicaResponse replicaResponse(Decoder in) {
        return new ReplicaResponse(
                in.group(),
                in.number(),
                in.nullable(Decoder::term),
                in.nullable(RecordCodec::decision));
    }

    private static void write(Encoder out, GroupVoteRequest request) {
        out.group(request.group()).number(request.versionToEnd());
    }

    private static void write(Encoder out, GroupVote vote) {
        out.group(vote.group())
                .number(vote.version())
                .flag(vote.hasExpired())
                .flag(vote.hasAgreed());
    }
}
