package io.waystation.controller.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.ChangeVoters;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.Election;
import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.KeyValues;
import io.waystation.controller.RecordElection;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.VoterSet;
import io.waystation.controller.admin.LastReplicaReport;
import io.waystation.controller.admin.ReplicaView;
import io.waystation.controller.conversion.SharedLimits;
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
import io.waystation.controller.protocol.Message.StateRequest;
import io.waystation.controller.protocol.Message.StateResponse;
import io.waystation.controller.protocol.Message.VoteRequest;
import io.waystation.controller.protocol.Message.VoteResponse;
import io.waystation.controller.protocol.Message.VoterSetUpdate;
import io.waystation.internal.mastership.Placement;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.NextEra;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tests that commands, messages and records survive a round trip, and that malformed input is
 * refused.
 */
class CodecTest {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final Term TERM = Term.of(1, 2, 3);
    private static final LogEnd END = new LogEnd(7, TERM, 1L << 40);
    private static final ReplicaReport REPORT =
            new ReplicaReport(new ReplicaIdentity("réplique", "disk", "", true, false), END);

    private static final ReplaceConfiguration REPLACE =
            new ReplaceConfiguration(
                    Long.MIN_VALUE, "ä", 5, 0, 0, Map.of("group.g.minInSync", "3", "other", "x"));

    private static final ChangeKeyValues CHANGE_KEY_VALUES =
            new ChangeKeyValues(4, 0, Map.of("account.ü", "x"));
    private static final RecordElection RECORD_ELECTION =
            new RecordElection(
                    GROUP,
                    new Election(
                            TERM,
                            A,
                            Election.Cause.LOST,
                            new Election.Times(1, 2, 3, 4),
                            new Election.Votes(2, 3),
                            Map.of(B, 5L)));
    private static final NextEra NEXT =
            new NextEra(Term.NONE, Term.of(1, 2, 4), END, Set.of(A), "sync", false);

    static Stream<ControllerCommand> commands() {
        return Stream.of(
                new GroupCommand.Configure(GROUP, List.of(B, A)),
                new GroupCommand.Register(GROUP, A, -5, REPORT),
                new GroupCommand.AlterInSync(GROUP, A, TERM, 9, Set.of(A, B)),
                new GroupCommand.Elect(GROUP, 9, A, Map.of(A, END, B, LogEnd.EMPTY), true),
                new GroupCommand.Reaffirm(GROUP, 9),
                new GroupCommand.PermitUnclean(GROUP, 9, B),
                new GroupCommand.ExtendPositionLimit(GROUP, 1L << 40),
                new GroupCommand.HandOver(GROUP, A, TERM, 9, B, END),
                new GroupCommand.ChangeStrategy(GROUP, A, 9, NEXT),
                REPLACE,
                new ChangeVoters(4, Map.of(A, 0, B, 7)),
                RECORD_ELECTION,
                new ChangeKeyValues(4, 0, Map.of("client-user.a", "x"), SharedLimits.EXTENDED),
                CHANGE_KEY_VALUES);
    }

    static Stream<Message> messages() {
        GroupRecord group = group();
        return Stream.of(
                new HeartbeatRequest(
                        1,
                        5,
                        List.of(
                                new ReplicaHeartbeat(
                                        GROUP, 1, REPORT, TERM, 2, END, Map.of("a", "é"), 70),
                                new ReplicaHeartbeat(
                                        GROUP, 1, REPORT, null, 0, LogEnd.EMPTY, Map.of(), 0))),
                new HeartbeatResponse(
                        2,
                        List.of(
                                new ReplicaResponse(GROUP, 1, TERM, null),
                                new ReplicaResponse(GROUP, 1, null, group.decision())),
                        0),
                new CommandRequest(new GroupCommand.Reaffirm(GROUP, 9), true),
                new VoteRequest(
                        List.of(new GroupVoteRequest(GROUP, 4), new GroupVoteRequest(GROUP, 0))),
                new VoteResponse(List.of(new GroupVote(GROUP, 4, true, false))),
                new StateRequest(3),
                new StateResponse(3, null, ControllerState.EMPTY, List.of(), List.of()),
                new StateResponse(
                        3,
                        A,
                        state(),
                        List.of(new ReplicaView(GROUP, A, 4, Map.of("a", "1"), END)),
                        List.of(new LastReplicaReport(GROUP, B, 5, 6, 7))),
                new Message.StateDeltaRequest(3, new KeyValues.Version(4, -5)),
                new Message.StateDeltaResponse(
                        new StateResponse(3, A, state(), List.of(), List.of()),
                        new KeyValueDelta(
                                new KeyValues.Version(4, -5),
                                6,
                                Map.of("a", "", "é", "b"),
                                List.of(7L))),
                new Message.StateDeltaResponse(
                        new StateResponse(3, null, ControllerState.EMPTY, List.of(), List.of()),
                        null),
                new HandOverRequest(GROUP, 4, B),
                new PlacementUpdate(new Placement(GROUP, List.of(B, A))),
                new DesiredStateRequest(GROUP, List.of(A, B), Map.of("strategy", "raft")),
                new DesiredStateResponse(
                        GROUP,
                        new GroupWish(
                                List.of(B, A),
                                Set.of(A),
                                Map.of("strategy", "raft", "retentionHours", "1"),
                                group.strategyEpoch())),
                new VoterSetUpdate(new VoterSet(5, Map.of(A, 0, B, Integer.MAX_VALUE))),
                new MembershipRequest(true),
                new MembershipResponse(7, 5, true),
                new EmptyNodeNotice(),
                new Message.ReplicaUnavailable(new GroupName("g")),
                new ElectionRecorded(RECORD_ELECTION));
    }

    private static GroupRecord group() {
        return Objects.requireNonNull(state().group(GROUP));
    }

    /** Returns a state in which every encoded field is populated. */
    private static ControllerState state() {
        ControllerState state = ControllerState.EMPTY;
        for (ControllerCommand command :
                List.of(
                        new GroupCommand.Configure(GROUP, List.of(A, B)),
                        new GroupCommand.Register(GROUP, A, 1, REPORT),
                        new GroupCommand.Register(GROUP, B, 2, REPORT),
                        new GroupCommand.Elect(GROUP, 3, A, Map.of(A, END, B, END), false),
                        new GroupCommand.AlterInSync(GROUP, A, Term.of(1, 2, 4), 4, Set.of(A, B)),
                        new GroupCommand.ChangeStrategy(GROUP, A, 5, NEXT),
                        new GroupCommand.Register(GROUP, A, 3, REPORT),
                        new GroupCommand.Register(GROUP, B, 4, REPORT),
                        new GroupCommand.Elect(GROUP, 8, A, Map.of(A, END, B, END), false),
                        new GroupCommand.PermitUnclean(GROUP, 9, B),
                        REPLACE,
                        new ChangeVoters(0, Map.of(A, 0, B, 7)),
                        new ReplaceConfiguration(6, "ü", 7, 1, 0, Map.of()),
                        RECORD_ELECTION,
                        CHANGE_KEY_VALUES)) {
            state = state.apply(command).state();
        }
        assertEquals(A, Objects.requireNonNull(state.group(GROUP)).master());
        assertEquals(2, state.configuration().revision());
        return state;
    }

    @ParameterizedTest
    @MethodSource("commands")
    void roundTripsCommands(ControllerCommand command) {
        assertEquals(command, CommandCodec.decode(CommandCodec.encode(command)));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void roundTripsMessages(Message message) {
        assertEquals(message, MessageCodec.decode(MessageCodec.encode(message)));
    }

    /** These commands are stored in the Raft log. */
    @ParameterizedTest
    @CsvSource({"09,ORIGINAL", "0f,EXTENDED", "10,"})
    void keepsTheFormatOfKeyValueChanges(String kind, @Nullable SharedLimits limits) {
        String stored =
                "01"
                        + kind
                        + "0000000000000004"
                        + "0000000000000002"
                        + "00000001"
                        + "0000000161"
                        + "0000000162";
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(stored));
        ChangeKeyValues command = new ChangeKeyValues(4, 2, Map.of("a", "b"), limits);
        assertEquals(command, CommandCodec.decode(bytes));
        assertEquals(bytes, CommandCodec.encode(command));
    }

    @Test
    void heartbeatResponseKeepsItsReleasedFormatUnlessTheLeaseIsExtended() {
        String released = "0502" + "0000000000000007" + "00000000";
        Map.of(0L, released, 1_000_000_000L, released + "000000003b9aca00")
                .forEach((extensionNs, hex) -> {
                    Message response = new HeartbeatResponse(7, List.of(), extensionNs);
                    ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
                    assertEquals(bytes, MessageCodec.encode(response));
                    assertEquals(response, MessageCodec.decode(bytes));
                });
    }

    @Test
    void roundTripsRecordsAndSnapshots() {
        GroupRecord group = group();
        assertEquals(group, RecordCodec.decode(RecordCodec.encode(group)));
        ControllerState state = state();
        assertEquals(
                state.configuration(),
                RecordCodec.decodeConfiguration(RecordCodec.encode(state.configuration())));
        assertEquals(
                state.elections(),
                RecordCodec.decodeElections(RecordCodec.encode(state.elections())));
        assertEquals(state.voters(), RecordCodec.decodeVoters(RecordCodec.encode(state.voters())));
        assertEquals(
                new RecordCodec.Snapshot(12, state),
                RecordCodec.decodeSnapshot(RecordCodec.encode(12, state)));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void refusesTruncatedOversizedOrUnknownVersionMessage(Message message) {
        ByteBuffer encoded = MessageCodec.encode(message);
        int length = encoded.remaining();
        for (int end = 0; end < length; end++) {
            assertRefused(encoded.slice(0, end));
        }
        assertRefused(ByteBuffer.allocate(length + 1).put(encoded.duplicate()).clear());
        assertRefused(ByteBuffer.allocate(length).put(encoded.duplicate()).put(0, (byte) 9).flip());
    }

    private static void assertRefused(ByteBuffer bytes) {
        assertThrows(WaystationException.class, () -> MessageCodec.decode(bytes));
    }
}
