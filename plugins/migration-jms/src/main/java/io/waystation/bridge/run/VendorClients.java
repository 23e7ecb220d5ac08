package io.waystation.bridge.run;

import io.waystation.bridge.config.Definitions;
import io.waystation.bridge.config.RemoteBroker;
import io.waystation.bridge.vendor.VendorClient;
import io.waystation.bridge.vendor.VendorErrors;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.cluster.plugin.rollout.SharedJars;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

import javax.jms.Connection;
import javax.jms.JMSException;

/**
 * This node's copies of the uploaded files, and the clients that are loaded from them. Thread-safe.
 */
public final class VendorClients {
    private static final Logger LOG = LoggerFactory.getLogger(VendorClients.class);
    private static final long CALL_TIMEOUT_S = 15;

    private final SharedJars jars;
    private final Map<RemoteBroker, FutureTask<VendorClient>> loaded = new ConcurrentHashMap<>();
    private final Set<String> copied = ConcurrentHashMap.newKeySet();

    /** Work on a connection to a remote broker. */
    interface Work {
        String run(Connection connection) throws JMSException;
    }

    public VendorClients(SharedJars jars) {
        this.jars = jars;
    }

    /**
     * Downloads missing files, so that this node is ready to become master, and forgets unused
     * ones.
     */
    void follow(Definitions definitions) {

        Set<String> used =
                definitions.brokers().stream()
                        .flatMap(each -> each.files().values().stream())
                        .collect(Collectors.toSet());
        jars.retain(used);
        copied.retainAll(used);
        for (String sha256 : used) {
            try {
                if (!copied.contains(sha256)) {
                    Path _ = jars.fetch(sha256);
                    copied.add(sha256);
                }
            } catch (ManagementException e) {
                LOG.debug(
                        "Failed to copy a file of a remote broker; will retry: {}", e.getMessage());
            }
        }
    }

    /** Returns the names of a broker's files of which this node has no verified copy yet. */
    List<String> missingFiles(RemoteBroker broker) {
        return broker.files().keySet().stream()
                .filter(name -> !copied.contains(broker.files().get(name)))
                .toList();
    }

    /** Unloads the clients of all other brokers. The garbage collector closes their jars. */
    void retain(Collection<RemoteBroker> used) {
        loaded.forEach((broker, loading) -> {
            if (!used.contains(broker)
                    && loading.isDone()
                    && loaded.remove(broker, loading)
                    && loading.state() == Future.State.SUCCESS) {
                try {
                    loading.resultNow().stopThreads();
                } catch (ReflectiveOperationException | LinkageError e) {
                    LOG.warn(
                            "Failed to stop the former client of {}: {}",
                            broker.name(),
                            VendorErrors.summary(e));
                }
            }
        });
    }

    /** Returns the client that all bridges of a broker share. */
    VendorClient of(RemoteBroker broker) throws InterruptedException {
        FutureTask<VendorClient> loading =
                loaded.computeIfAbsent(broker, _ -> new FutureTask<>(() -> load(broker)));
        loading.run();
        try {
            return loading.get();
        } catch (ExecutionException e) {
            // Only a missing file can appear without a change of the definition.
            if (!(e.getCause() instanceof ManagementException cause
                    && cause.reason() == Reason.INVALID)) {
                loaded.remove(broker, loading);
            }
            throw failure(broker, e);
        }
    }

    private VendorClient load(RemoteBroker broker) {
        Map<String, Path> files = new HashMap<>();
        broker.files()
                .forEach((name, sha256) -> {
                    try {
                        files.put(name, jars.fetch(sha256));
                    } catch (ManagementException e) {
                        throw Reason.FAILED
                                .because(
                                        "BRIDGE_FILE_LOST",
                                        "No reachable node has the file {0} of {1}. Upload"
                                                + " it again",
                                        name,
                                        broker.name())
                                .causedBy(e);
                    }
                });
        return new VendorClient(broker, files);
    }

    /** Runs work on a new connection, with a time limit, because some clients wait for ever. */
    String call(RemoteBroker broker, Work work) {
        FutureTask<String> task =
                new FutureTask<>(() -> {
                    try (Connection connection = of(broker).connect()) {
                        return work.run(connection);
                    }
                });
        Thread.ofPlatform().daemon().name("bridge-call").start(task);
        try {
            return task.get(CALL_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw failure(broker, e);
        } catch (TimeoutException e) {
            throw new ManagementException(
                    Reason.FAILED, VendorErrors.unresponsive(broker.name()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Rejection.SHUTTING_DOWN.exception();
        } finally {
            task.cancel(true);
        }
    }

    private static ManagementException failure(RemoteBroker broker, ExecutionException e) {
        Throwable cause = Objects.requireNonNull(e.getCause());
        return cause instanceof ManagementException explained
                ? explained
                : new ManagementException(
                        Reason.FAILED, VendorErrors.explain(broker.name(), cause), cause);
    }
}
