package io.waystation.controller.protocol;

import io.waystation.controller.Election;
import io.waystation.controller.GroupCommand.PermitUnclean;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.KeyValues;
import io.waystation.controller.VoterSet;
import io.waystation.controller.admin.ControllerView;
import io.waystation.controller.admin.LastReplicaReport;
import io.waystation.controller.admin.MastershipAdmin;
import io.waystation.controller.protocol.Message.CommandRequest;
import io.waystation.controller.protocol.Message.HandOverRequest;
import io.waystation.controller.protocol.Message.StateDeltaRequest;
import io.waystation.controller.protocol.Message.StateDeltaResponse;
import io.waystation.controller.protocol.Message.StateResponse;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Implements the administrative operations by sending requests to the voters and polling the
 * controller's state.
 */
final class AdminClient implements MastershipAdmin {
    private static final long RETRY_INTERVAL_NS = 200_000_000;
    private static final int STATE_ATTEMPTS = 15;
    private static final int HAND_OVER_ATTEMPTS = 20;
    private static final int ELECTION_ATTEMPTS = 25;

    /** The polls that repeat a hand-over request. They end before the master can have given up. */
    private static final int HAND_OVER_REQUESTS = 8;

    private final Supplier<Set<NodeId>> voters;
    private final NodePorts ports;
    private final SerialExecutor executor;

    private final CauseReporter causes;

    // The following fields are confined to the executor.
    private final Map<Long, PendingRequest> inFlight = new HashMap<>();
    private long lastNumber;

    /** The key-values that a leader has reported last. Only the changes since then are fetched. */
    private KeyValues known = KeyValues.EMPTY;

    /**
     * A state request in flight.
     *
     * @param responses the responses received so far, by voter
     * @param needsQuorum whether responses from a majority are required
     * @param bases the copies of the key-values that the attempts so far have named
     */
    private record PendingRequest(
            CompletableFuture<ControllerView> result,
            Map<NodeId, StateResponse> responses,
            boolean needsQuorum,
            List<KeyValues> bases) {}

    /** Reports the cause of an election until the controller has recorded it. */
    interface CauseReporter {
        void report(GroupName group, Term term, Election.Cause cause);
    }

    /**
     * Creates a client.
     *
     * @param voters supplies the current voters; called on the executor
     */
    AdminClient(
            Supplier<Set<NodeId>> voters,
            NodePorts ports,
            SerialExecutor executor,
            CauseReporter causes) {

        this.causes = causes;
        this.voters = voters;
        this.ports = ports;
        this.executor = executor;
    }

    @Override
    public CompletionStage<ControllerView> view() {
        return requestState(false);
    }

    @Override
    public CompletionStage<ControllerView> quorumView() {
        return requestState(true);
    }

    private CompletionStage<ControllerView> requestState(boolean needsQuorum) {
        CompletableFuture<ControllerView> result = new CompletableFuture<>();
        post(
                result,
                () -> {
                    long number = ++lastNumber;
                    inFlight.put(
                            number,
                            new PendingRequest(
                                    result, new HashMap<>(), needsQuorum, new ArrayList<>()));
                    sendStateRequest(number, STATE_ATTEMPTS);
                });
        return result;
    }

    private void sendStateRequest(long number, int attemptsLeft) {
        PendingRequest request = inFlight.get(number);
        if (request == null) {
            return;
        }
        if (attemptsLeft == 0) {
            inFlight.remove(number);
            request.result.completeExceptionally(
                    retriableError(
                            Text.of(
                                    "CONTROLLER_NO_LEADER",
                                    "The controller has no leader. Start a majority of the voters;"
                                        + " if they have lost their data, run 'waystation cluster"
                                        + " recover' on a surviving voter")));
            return;
        }
        request.bases.add(known);
        Message message = new StateDeltaRequest(number, known.version());
        voters.get().forEach(voter -> ports.send(voter, message));
        executor.schedule(RETRY_INTERVAL_NS, () -> sendStateRequest(number, attemptsLeft - 1));
    }

    /**
     * Completes a response with this node's copy of the key-values. The copy is updated even if the
     * request has timed out, so that a slow transfer is not repeated forever.
     */
    void onStateDeltaResponse(NodeId voter, StateDeltaResponse message) {
        StateResponse response = message.response();
        KeyValueDelta delta = message.keyValues();
        if (delta == null) {
            onStateResponse(voter, response);
            return;
        }
        if (!delta.leadsTo(known)) {
            PendingRequest request = inFlight.get(response.number());
            Optional<KeyValues> base =
                    Stream.concat(
                                    Stream.of(known, KeyValues.EMPTY),
                                    request == null ? Stream.empty() : request.bases.stream())
                            .filter(copy -> copy.version().equals(delta.base()))
                            .findFirst();
            if (base.isEmpty()) {
                return;
            }
            known = delta.applyTo(base.get());
        }
        onStateResponse(
                voter,
                new StateResponse(
                        response.number(),
                        response.leader(),
                        response.state().with(known),
                        response.replicas(),
                        response.lastReports()));
    }

    /**
     * Handles a voter's response to a state request. The request completes only once the leader has
     * responded, because a follower's state may be stale.
     */
    void onStateResponse(NodeId voter, StateResponse response) {
        PendingRequest request = inFlight.get(response.number());
        if (request == null) {
            return;
        }
        request.responses.put(voter, response);
        int majority = VoterSet.majority(voters.get().size());
        boolean isEnough = !request.needsQuorum || request.responses.size() >= majority;
        request.responses.entrySet().stream()
                .filter(each -> isEnough && each.getKey().equals(each.getValue().leader()))
                .findFirst()
                .ifPresent(leaderResponse -> {
                    inFlight.remove(response.number());
                    request.result.complete(
                            view(
                                    leaderResponse.getKey(),
                                    leaderResponse.getValue(),
                                    LastReplicaReport.ofMajority(
                                            request.responses.values().stream()
                                                    .map(StateResponse::lastReports)
                                                    .toList(),
                                            majority)));
                });
    }

    private static ControllerView view(
            NodeId leader, StateResponse response, List<LastReplicaReport> lastReports) {
        return new ControllerView(leader, response.state(), response.replicas(), lastReports);
    }

    @Override
    public CompletionStage<GroupRecord> handOver(GroupName group, NodeId candidate) {
        CompletableFuture<GroupRecord> result = new CompletableFuture<>();
        view().whenComplete((view, failure) -> {
            GroupRecord current = view == null ? null : view.state().group(group);
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (current == null || !current.isElectable(candidate)) {
                result.completeExceptionally(
                        new WaystationException(
                                Category.ERROR, candidate + " is not in sync in group " + group));
            } else if (candidate.equals(current.master())) {
                result.complete(current);
            } else {
                awaitHandOver(current, candidate, 0, result);
            }
        });
        return result;
    }

    @Override
    public CompletionStage<GroupRecord> electUnclean(
            GroupName group, long expectedVersion, NodeId candidate) {
        CompletableFuture<GroupRecord> result = new CompletableFuture<>();
        permit(new PermitUnclean(group, expectedVersion, candidate), ELECTION_ATTEMPTS, result);
        return result;
    }

    /**
     * Resends the permission for an unclean election until the group version changes or the
     * attempts run out.
     */
    private void permit(
            PermitUnclean permit, int attemptsLeft, CompletableFuture<GroupRecord> result) {
        view().whenComplete((view, failure) -> {
            GroupRecord current = view == null ? null : view.state().group(permit.group());
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (current == null || current.version() != permit.expectedVersion()) {
                completeElection(current, permit, result);
            } else if (attemptsLeft == 0) {
                result.completeExceptionally(
                        retriableError(
                                Text.of(
                                        "ELECTION_TIMED_OUT",
                                        "No master was elected in group {0}",
                                        permit.group())));
            } else {
                voters.get().forEach(voter -> ports.send(voter, new CommandRequest(permit, false)));
                executor.schedule(
                        RETRY_INTERVAL_NS, () -> permit(permit, attemptsLeft - 1, result));
            }
        });
    }

    private static void completeElection(
            @Nullable GroupRecord current,
            PermitUnclean permit,
            CompletableFuture<GroupRecord> result) {
        if (current != null && permit.candidate().equals(current.master())) {
            result.complete(current);
        } else {
            result.completeExceptionally(
                    new WaystationException(
                            Category.ERROR,
                            "The state of group "
                                    + permit.group()
                                    + " has changed: preview the election again"));
        }
    }

    @Override
    public void requestHandOver(GroupName group, NodeId master, NodeId candidate) {
        ports.send(master, new HandOverRequest(group, 0, candidate));
    }

    @Override
    public void recordCause(GroupName group, Term term, Election.Cause cause) {
        causes.report(group, term, cause);
    }

    /**
     * Sends a hand-over request to the group's master. Without a master nothing is sent, because an
     * election is already in progress.
     */
    private void sendHandOverRequest(GroupRecord group, NodeId candidate) {
        NodeId master = group.master();
        if (master != null) {
            ports.send(master, new HandOverRequest(group.group(), group.version(), candidate));
        }
    }

    /** Polls until the candidate is master, the hand-over has failed or the attempts run out. */
    private void awaitHandOver(
            GroupRecord requested,
            NodeId candidate,
            int attempt,
            CompletableFuture<GroupRecord> result) {
        view().whenComplete((view, failure) -> {
            GroupRecord current = view == null ? null : view.state().group(requested.group());
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (current != null && candidate.equals(current.master())) {
                result.complete(current);
            } else if (current != null && pursueHandOver(requested, current, candidate, attempt)) {
                executor.schedule(
                        RETRY_INTERVAL_NS,
                        () -> awaitHandOver(current, candidate, attempt + 1, result));
            } else {
                result.completeExceptionally(
                        retriableError(
                                Text.of(
                                        "HAND_OVER_TIMED_OUT",
                                        "Group {0} was not handed over",
                                        requested.group())));
            }
        });
    }

    /**
     * Returns whether a hand-over can still succeed. At first it repeats the request, which any
     * change of the group or of the voters makes stale.
     */
    private boolean pursueHandOver(
            GroupRecord requested, GroupRecord current, NodeId candidate, int attempt) {
        if (attempt < HAND_OVER_REQUESTS
                && current.term().equals(requested.term())
                && current.isElectable(candidate)) {
            sendHandOverRequest(current, candidate);
            return true;
        }
        return attempt < HAND_OVER_ATTEMPTS && current.version() == requested.version();
    }

    private void post(CompletableFuture<?> result, Runnable task) {
        if (!executor.execute(task)) {
            result.completeExceptionally(
                    retriableError(
                            Text.of("CONTROLLER_BUSY", "This node is stopping or overloaded")));
        }
    }

    private static WaystationException retriableError(Text message) {
        return new WaystationException(Category.RETRY, message);
    }
}
