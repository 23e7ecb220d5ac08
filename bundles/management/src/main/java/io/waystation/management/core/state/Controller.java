package io.waystation.management.core.state;

import io.waystation.controller.ControllerErrors;
import io.waystation.controller.ControllerState;
import io.waystation.controller.Election;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.TopologyChange;
import io.waystation.controller.admin.ConfigurationDocument;
import io.waystation.controller.admin.ControllerView;
import io.waystation.controller.admin.KeyValueStore;
import io.waystation.controller.admin.LocalVoter;
import io.waystation.controller.admin.LocalVoterState;
import io.waystation.controller.admin.MastershipAdmin;
import io.waystation.controller.admin.MetadataListener;
import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.controller.admin.TopologyAdmin;
import io.waystation.internal.topology.Topology;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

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

/** A blocking facade for this node's access to the cluster's controller. Thread-safe. */
public final class Controller {

    /**
     * Timeout for a response from the controller, in seconds. It is longer than the controller
     * service's own request timeout.
     */
    private static final long TIMEOUT_S = 12;

    private final BundleContext context;

    public Controller(BundleContext context) {
        this.context = context;
    }

    /**
     * Returns the controller's current view of the cluster, or empty on a standalone node.
     *
     * @throws ManagementException FAILED if the controller has no leader
     */
    public Optional<ControllerView> view() {
        return call(MastershipAdmin.class, MastershipAdmin::view);
    }

    /**
     * Returns the controller leader's view, together with the last replica reports collected from a
     * majority of the voters.
     */
    public Optional<ControllerView> wideView() {
        return call(MastershipAdmin.class, MastershipAdmin::quorumView);
    }

    /**
     * Performs an unclean election of a replica that may lack messages.
     *
     * @throws ManagementException INVALID if the group has changed since {@code version}, FAILED if
     *     no master was elected
     */
    public void elect(String group, long version, String node) {
        Optional<GroupRecord> _ =
                call(
                        MastershipAdmin.class,
                        admin ->
                                admin.electUnclean(
                                        new GroupName(group), version, new NodeId(node)));
    }

    /**
     * Hands a group's mastership over to another replica.
     *
     * @throws ManagementException INVALID if the candidate is not in sync, FAILED if the handover
     *     did not complete
     */
    public GroupRecord handOver(String group, String candidate) {
        return call(
                        MastershipAdmin.class,
                        admin -> admin.handOver(new GroupName(group), new NodeId(candidate)))
                .orElseThrow(() ->
                        Reason.INVALID.because(
                                "STANDALONE_HAND_OVER",
                                "This node is standalone: no other replica can take over"));
    }

    /** Requests a handover in a group that elects its own master. Does not wait for the result. */
    public void orderHandOver(String name, String from, String to) {
        Optional<GroupName> _ =
                call(
                        MastershipAdmin.class,
                        admin -> {
                            GroupName group = new GroupName(name);
                            admin.requestHandOver(group, new NodeId(from), new NodeId(to));
                            return CompletableFuture.completedFuture(group);
                        });
    }

    /** Records the cause of a master change in the group's election history. */
    public void explain(String group, String masterTerm, Election.Cause cause) {
        String[] term = masterTerm.split("\\.", -1);
        Optional<GroupName> _ =
                call(
                        MastershipAdmin.class,
                        admin -> {
                            GroupName name = new GroupName(group);
                            admin.recordCause(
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
     * Runs a request against the configuration document.
     *
     * @throws ManagementException INVALID if the request is rejected, FAILED if the controller has
     *     no leader
     */
    public <T> T document(Function<ConfigurationDocument, CompletionStage<T>> request) {
        return call(ConfigurationDocument.class, request).orElseThrow(Controller::standaloneError);
    }

    /** Returns whether a controller voter is running on this node. */
    public boolean isVoting() {
        return call(LocalVoter.class, voter -> CompletableFuture.completedStage(voter.isRunning()))
                .orElse(false);
    }

    /**
     * Returns the controller state that this node's voter has applied, without contacting the
     * controller leader. The result can be stale.
     */
    public Optional<ControllerState> localState() {
        return call(
                        LocalVoterState.class,
                        voter -> CompletableFuture.completedStage(voter.applied()))
                .flatMap(state -> state);
    }

    /**
     * Submits a change of the cluster topology to the controller.
     *
     * @throws ManagementException INVALID if the controller rejects the change, FAILED if it does
     *     not confirm it
     */
    public void changeTopology(String author, TopologyChange change) {
        Topology _ =
                call(TopologyAdmin.class, admin -> admin.change(author, change))
                        .orElseThrow(Controller::standaloneError);
    }

    public static ManagementException standaloneError() {
        return Reason.INVALID.because(
                "STANDALONE_CONFIGURATION",
                "This node is standalone: it is configured by its settings file only");
    }

    static ManagementException startingError() {
        return Reason.FAILED.because(
                "CONTROLLER_STARTING", "This node's controller is still starting");
    }

    /**
     * Subscribes a listener to the controller's state, now or as soon as the controller has
     * started. Refreshing the subscription throws FAILED until then, and while the controller has
     * no leader.
     *
     * @param name a description of the data that the listener maintains, used in log messages
     */
    public Subscription subscribe(String name, MetadataListener listener) {
        return new MetadataTracker(context, name, listener);
    }

    /**
     * Returns the controller's shared key-value store. Its calls throw FAILED while the controller
     * has no leader.
     */
    public KeyValueCache.Source keyValues() {
        return keyValues("the accounts and settings");
    }

    /**
     * Returns the key-value store like {@link #keyValues()}.
     *
     * @param name a description of the entries that the caller follows, used in log messages
     */
    public KeyValueCache.Source keyValues(String name) {
        return new KeyValueCache.Source() {
            @Override
            public Subscription subscribe(MetadataListener listener) {
                return Controller.this.subscribe(name, listener);
            }

            @Override
            public boolean change(long seenRevision, Map<String, String> changes) {
                return call(KeyValueStore.class, store -> store.change(seenRevision, changes))
                        .orElseThrow(Controller::startingError);
            }
        };
    }

    private <S, T> Optional<T> call(Class<S> type, Function<S, CompletionStage<T>> request) {
        ServiceReference<S> reference = context.getServiceReference(type);
        S service = reference == null ? null : context.getService(reference);
        if (reference == null || service == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(await(request.apply(service)));
        } finally {
            context.ungetService(reference);
        }
    }

    private static <T> T await(CompletionStage<T> response) {
        try {
            return response.toCompletableFuture().get(TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            Reason reason =
                    cause instanceof WaystationException ours && ours.category() == Category.ERROR
                            ? Reason.INVALID
                            : Reason.FAILED;
            throw new ManagementException(reason, Text.of(cause), cause);
        } catch (TimeoutException e) {
            throw new ManagementException(Reason.FAILED, ControllerErrors.TIMEOUT, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Rejection.INTERRUPTED.exception().causedBy(e);
        }
    }
}
