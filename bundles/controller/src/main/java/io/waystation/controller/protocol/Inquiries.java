package io.waystation.controller.protocol;

import io.waystation.controller.ControllerView;
import io.waystation.controller.Election;
import io.waystation.controller.GroupCommand.PermitUnclean;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.LastWord;
import io.waystation.controller.MastershipAdmin;
import io.waystation.controller.NoteElection;
import io.waystation.controller.VoterSet;
import io.waystation.controller.protocol.Message.HandOverOrder;
import io.waystation.controller.protocol.Message.Inquiry;
import io.waystation.controller.protocol.Message.Knowledge;
import io.waystation.controller.protocol.Message.Request;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Asks the voters what an operator wants to know, and has masters handed over. */
final class Inquiries implements MastershipAdmin {
    private static final long AGAIN_NS = 200_000_000;
    private static final int STATE_TRIES = 15;
    private static final int HAND_OVER_TRIES = 20;
    private static final int ELECTION_TRIES = 25;

    private final Supplier<Set<NodeId>> voters;
    private final NodePorts ports;
    private final SerialExecutor executor;

    // By tasks of the executor alone:
    private final Map<Long, Open> open = new HashMap<>();
    private long lastNumber;

    /**
     * @param answers of voters that were asked
     * @param isWide whether those of a majority are wanted
     */
    private record Open(
            CompletableFuture<ControllerView> result,
            Map<NodeId, Knowledge> answers,
            boolean isWide) {}

    /**
     * @param voters all of them; asked on the executor
     */
    Inquiries(Supplier<Set<NodeId>> voters, NodePorts ports, SerialExecutor executor) {
        this.voters = voters;
        this.ports = ports;
        this.executor = executor;
    }

    @Override
    public CompletionStage<ControllerView> view() {
        return inquire(false);
    }

    @Override
    public CompletionStage<ControllerView> wideView() {
        return inquire(true);
    }

    private CompletionStage<ControllerView> inquire(boolean isWide) {
        CompletableFuture<ControllerView> result = new CompletableFuture<>();
        post(
                result,
                () -> {
                    long number = ++lastNumber;
                    open.put(number, new Open(result, new HashMap<>(), isWide));
                    ask(number, STATE_TRIES);
                });
        return result;
    }

    private void ask(long number, int tries) {
        Open asked = open.get(number);
        if (asked == null) {
            return;
        }
        if (tries == 0) {
            open.remove(number);
            asked.result.completeExceptionally(
                    retry(
                            "The controller has no leader. Start a majority of the voters; if they"
                                    + " have lost their data, run 'waystation cluster recover' on a"
                                    + " surviving voter"));
            return;
        }
        voters.get().forEach(voter -> ports.send(voter, new Inquiry(number)));
        executor.schedule(AGAIN_NS, () -> ask(number, tries - 1));
    }

    /** Only the voter that leads is sure to know all. */
    void answered(NodeId voter, Knowledge knowledge) {
        Open asked = open.get(knowledge.number());
        if (asked == null) {
            return;
        }
        asked.answers.put(voter, knowledge);
        int majority = VoterSet.majority(voters.get().size());
        boolean isEnough = !asked.isWide || asked.answers.size() >= majority;
        asked.answers.entrySet().stream()
                .filter(each -> isEnough && each.getKey().equals(each.getValue().leader()))
                .findFirst()
                .ifPresent(
                        ofLeader -> {
                            open.remove(knowledge.number());
                            asked.result.complete(
                                    view(
                                            ofLeader.getKey(),
                                            ofLeader.getValue(),
                                            LastWord.ofMajority(
                                                    asked.answers.values().stream()
                                                            .map(Knowledge::lastWords)
                                                            .toList(),
                                                    majority)));
                        });
    }

    private static ControllerView view(
            NodeId leader, Knowledge knowledge, List<LastWord> lastWords) {
        return new ControllerView(leader, knowledge.state(), knowledge.replicas(), lastWords);
    }

    @Override
    public CompletionStage<GroupRecord> handOver(GroupName group, NodeId candidate) {
        CompletableFuture<GroupRecord> result = new CompletableFuture<>();
        view().whenComplete(
                        (view, failure) -> {
                            GroupRecord now = view == null ? null : view.state().group(group);
                            if (failure != null) {
                                result.completeExceptionally(failure);
                            } else if (now == null || !now.isElectable(candidate)) {
                                result.completeExceptionally(
                                        new WaystationException(
                                                Category.ERROR,
                                                candidate + " is not in sync in group " + group));
                            } else if (candidate.equals(now.master())) {
                                result.complete(now);
                            } else {
                                order(now, candidate);
                                await(now, candidate, HAND_OVER_TRIES, result);
                            }
                        });
        return result;
    }

    @Override
    public CompletionStage<GroupRecord> electUnclean(
            GroupName group, long expectedVersion, NodeId candidate) {
        CompletableFuture<GroupRecord> result = new CompletableFuture<>();
        permit(new PermitUnclean(group, expectedVersion, candidate), ELECTION_TRIES, result);
        return result;
    }

    /** Until somebody is elected, or something else is decided. */
    private void permit(PermitUnclean permit, int tries, CompletableFuture<GroupRecord> result) {
        view().whenComplete(
                        (view, failure) -> {
                            GroupRecord now =
                                    view == null ? null : view.state().group(permit.group());
                            if (failure != null) {
                                result.completeExceptionally(failure);
                            } else if (now == null || now.version() != permit.expectedVersion()) {
                                elected(now, permit, result);
                            } else if (tries == 0) {
                                result.completeExceptionally(
                                        retry("No master was elected in group " + permit.group()));
                            } else {
                                voters.get()
                                        .forEach(
                                                voter ->
                                                        ports.send(
                                                                voter, new Request(permit, false)));
                                executor.schedule(
                                        AGAIN_NS, () -> permit(permit, tries - 1, result));
                            }
                        });
    }

    private static void elected(
            @Nullable GroupRecord now,
            PermitUnclean permit,
            CompletableFuture<GroupRecord> result) {
        if (now != null && permit.candidate().equals(now.master())) {
            result.complete(now);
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
    public void orderHandOver(GroupName group, NodeId master, NodeId candidate) {
        ports.send(master, new HandOverOrder(group, 0, candidate));
    }

    @Override
    public void explain(GroupName group, Term term, Election.Cause cause) {
        NoteElection note = new NoteElection(group, Election.because(term, cause));
        executor.execute(
                () -> voters.get().forEach(voter -> ports.send(voter, new Request(note, false))));
    }

    /** Of a group without a master one is being elected. */
    private void order(GroupRecord group, NodeId candidate) {
        NodeId master = group.master();
        if (master != null) {
            ports.send(master, new HandOverOrder(group.group(), group.version(), candidate));
        }
    }

    /** Until the group is no longer as it was when its master was ordered. */
    private void await(
            GroupRecord before,
            NodeId candidate,
            int tries,
            CompletableFuture<GroupRecord> result) {
        view().whenComplete(
                        (view, failure) -> {
                            GroupRecord now =
                                    view == null ? null : view.state().group(before.group());
                            if (failure != null) {
                                result.completeExceptionally(failure);
                            } else if (now != null && candidate.equals(now.master())) {
                                result.complete(now);
                            } else if (tries == 0
                                    || now == null
                                    || now.version() != before.version()) {
                                result.completeExceptionally(
                                        retry("Group " + before.group() + " was not handed over"));
                            } else {
                                executor.schedule(
                                        AGAIN_NS,
                                        () -> await(before, candidate, tries - 1, result));
                            }
                        });
    }

    private void post(CompletableFuture<?> result, Runnable task) {
        if (!executor.execute(task)) {
            result.completeExceptionally(retry("This node is stopping or overloaded"));
        }
    }

    private static WaystationException retry(String message) {
        return new WaystationException(Category.RETRY, message);
    }
}
