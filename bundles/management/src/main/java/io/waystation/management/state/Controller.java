package io.waystation.management.state;

import io.waystation.controller.ConfigurationDocument;
import io.waystation.controller.ControllerState;
import io.waystation.controller.ControllerView;
import io.waystation.controller.Election;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.KeyValueStore;
import io.waystation.controller.KeyValues;
import io.waystation.controller.LocalVoter;
import io.waystation.controller.LocalVoterState;
import io.waystation.controller.MastershipAdmin;
import io.waystation.controller.TopologyAdmin;
import io.waystation.controller.TopologyChange;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.topology.Topology;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** The cluster's controller, by the way that this node has to it. Any thread; waits for answers. */
public final class Controller {

    /** More than the service promises to take. */
    private static final long ANSWER_S_MAX = 12;

    private final BundleContext context;

    public Controller(BundleContext context) {
        this.context = context;
    }

    /**
     * All that it knows; empty on a node that is alone.
     *
     * @throws ManagementException FAILED while no voter leads
     */
    public Optional<ControllerView> view() {
        return ask(MastershipAdmin.class, MastershipAdmin::view);
    }

    /** The same, with what a majority of the voters has heard of replicas last. */
    public Optional<ControllerView> wideView() {
        return ask(MastershipAdmin.class, MastershipAdmin::wideView);
    }

    /**
     * Has a replica elected that may lack something.
     *
     * @throws ManagementException INVALID when something else was decided meanwhile, FAILED when
     *     nobody was elected
     */
    public void elect(String group, long version, String node) {
        Optional<GroupRecord> unused =
                ask(
                        MastershipAdmin.class,
                        admin ->
                                admin.electUnclean(
                                        new GroupName(group), version, new NodeId(node)));
    }

    /**
     * Has another replica become master.
     *
     * @throws ManagementException INVALID when it is not in sync, FAILED when it did not come to it
     */
    public GroupRecord handOver(String group, String candidate) {
        return ask(
                        MastershipAdmin.class,
                        admin -> admin.handOver(new GroupName(group), new NodeId(candidate)))
                .orElseThrow(
                        () ->
                                new ManagementException(
                                        Reason.INVALID,
                                        "This node is standalone: no other replica can take over"));
    }

    /**
     * Tells the master of a group whose strategy elects by itself to give its mastership to
     * another.
     */
    public void orderHandOver(String name, String from, String to) {
        Optional<GroupName> unused =
                ask(
                        MastershipAdmin.class,
                        admin -> {
                            GroupName group = new GroupName(name);
                            admin.orderHandOver(group, new NodeId(from), new NodeId(to));
                            return CompletableFuture.completedFuture(group);
                        });
    }

    /** Says why a group has its present master, for its history. */
    public void explain(String group, String masterTerm, Election.Cause cause) {
        String[] term = masterTerm.split("\\.", -1);
        Optional<GroupName> unused =
                ask(
                        MastershipAdmin.class,
                        admin -> {
                            GroupName name = new GroupName(group);
                            admin.explain(
                                    name,
                                    Term.of(
                                            Integer.parseInt(term[0]),
                                            Integer.parseInt(term[1]),
                                            Long.parseLong(term[2])),
                                    cause);
                            return CompletableFuture.completedFuture(name);
                        });
    }

    /**
     * Asks for something about the configuration document.
     *
     * @throws ManagementException INVALID when it cannot be, FAILED while no voter leads
     */
    public <T> T document(Function<ConfigurationDocument, CompletionStage<T>> question) {
        return ask(ConfigurationDocument.class, question).orElseThrow(Controller::alone);
    }

    /** Returns whether a controller voter is running on this node. */
    public boolean isVoting() {
        return ask(LocalVoter.class, voter -> CompletableFuture.completedStage(voter.isRunning()))
                .orElse(false);
    }

    /** Returns what this node's voter has applied, without asking a leader. It can be stale. */
    public Optional<ControllerState> localState() {
        return ask(
                        LocalVoterState.class,
                        voter -> CompletableFuture.completedStage(voter.applied()))
                .flatMap(state -> state);
    }

    /**
     * Changes the topology.
     *
     * @throws ManagementException INVALID if the change is refused, FAILED if it was not confirmed
     */
    public void changeTopology(String author, TopologyChange change) {
        Topology unused =
                ask(TopologyAdmin.class, admin -> admin.change(author, change))
                        .orElseThrow(Controller::alone);
    }

    public static ManagementException alone() {
        return new ManagementException(
                Reason.INVALID,
                "This node is standalone: it is configured by its settings file only");
    }

    /** What the consoles of the cluster share; FAILED while no voter leads. */
    public KeyValueCache.Original keyValues() {
        return new KeyValueCache.Original() {
            @Override
            public KeyValues read() {
                return shared(KeyValueStore::read);
            }

            @Override
            public boolean change(long seenRevision, Map<String, String> changes) {
                return shared(store -> store.change(seenRevision, changes));
            }
        };
    }

    private <T> T shared(Function<KeyValueStore, CompletionStage<T>> question) {
        return ask(KeyValueStore.class, question)
                .orElseThrow(
                        () ->
                                new ManagementException(
                                        Reason.FAILED, "This node's controller is still starting"));
    }

    private <S, T> Optional<T> ask(Class<S> type, Function<S, CompletionStage<T>> question) {
        ServiceReference<S> reference = context.getServiceReference(type);
        S service = reference == null ? null : context.getService(reference);
        if (reference == null || service == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(await(question.apply(service)));
        } finally {
            context.ungetService(reference);
        }
    }

    private static <T> T await(CompletionStage<T> answer) {
        try {
            return answer.toCompletableFuture().get(ANSWER_S_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            Reason reason =
                    cause instanceof WaystationException ours && ours.category() == Category.ERROR
                            ? Reason.INVALID
                            : Reason.FAILED;
            throw new ManagementException(reason, String.valueOf(cause.getMessage()), cause);
        } catch (TimeoutException e) {
            throw new ManagementException(Reason.FAILED, "The controller does not respond", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ManagementException(Reason.FAILED, "Interrupted", e);
        }
    }
}
