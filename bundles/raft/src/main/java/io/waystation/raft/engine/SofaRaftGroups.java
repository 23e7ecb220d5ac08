package io.waystation.raft.engine;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.raft.RaftGroup;
import io.waystation.raft.RaftGroupOptions;
import io.waystation.raft.RaftGroups;
import io.waystation.raft.RaftLog;
import io.waystation.raft.RaftLogListener;
import io.waystation.raft.RaftLogOptions;
import io.waystation.raft.RaftLogs;
import io.waystation.raft.RaftStateMachine;
import io.waystation.raft.RaftTimes;
import io.waystation.raft.storage.LogMetaVotes;
import io.waystation.raft.storage.MemberNumber;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.MessageLog;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Opens this node's Raft members. SOFAJRaft is loaded only when the first member is opened. Its
 * threads and classes then live as long as the bundle, so the bundle must never be refreshed.
 */
@Component(
        configurationPid = "io.waystation.controller",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class SofaRaftGroups implements RaftGroups, RaftLogs {
    private final NodeTransport transport;
    private final GroupStoreProvider stores;
    private final long recoveryWaitMs;

    /**
     * The node's settings. Declarative Services maps {@code _} in a method name to {@code .} in the
     * key.
     */
    public @interface Settings {
        int controller_recoveryWaitMs();
    }

    @Activate
    public SofaRaftGroups(
            Settings settings,
            @Reference NodeTransport transport,
            @Reference GroupStoreProvider stores) {
        this(transport, stores, settings.controller_recoveryWaitMs());
    }

    /** Creates the service with the default value of {@code controller.recoveryWaitMs}. */
    public SofaRaftGroups(NodeTransport transport, GroupStoreProvider stores) {
        this(transport, stores, RaftTimes.RECOVERY_WAIT_MS);
    }

    /**
     * Creates the service.
     *
     * @param recoveryWaitMs how long a restarted member waits for missing voters before it votes
     */
    public SofaRaftGroups(NodeTransport transport, GroupStoreProvider stores, long recoveryWaitMs) {
        this.recoveryWaitMs = recoveryWaitMs;
        this.transport = transport;
        this.stores = stores;
    }

    @Override
    public RaftGroup open(RaftGroupOptions options, RaftStateMachine machine) {
        return withBundleClassLoader(() -> {
            GroupStore store = store(options.name(), options.directory());
            try {
                return new SofaRaftGroup(options, machine, transport, store, recoveryWaitMs);
            } catch (RuntimeException failed) {
                store.close();
                throw failed;
            }
        });
    }

    @Override
    public OptionalInt number(String name, Path directory) {
        if (!Files.exists(directory)) {
            return OptionalInt.empty();
        }
        return withBundleClassLoader(() -> {
            try (GroupStore store = store(name, directory)) {
                return MemberNumber.of(store.log().meta(), Term.NONE);
            }
        });
    }

    @Override
    public void seed(RaftGroupOptions options, RaftStateMachine machine, long index) {
        boolean _ =
                withBundleClassLoader(() -> {
                    try (GroupStore store = store(options.name(), options.directory())) {
                        SeededLog.write(options, machine, index, store);
                        return true;
                    }
                });
    }

    private GroupStore store(String name, Path directory) {
        createDirectory(directory);
        // Always fsync, because a voter that loses an acknowledged entry can undo a committed
        // decision.
        return stores.openWithFsync(new GroupName(name), directory.resolve("log"));
    }

    @Override
    public OptionalInt memberNumber(MessageLog log, Term baseTerm) {
        return MemberNumber.of(log.meta(), baseTerm);
    }

    @Override
    public boolean hasVoted(MessageLog log) {
        return new LogMetaVotes(log.meta()).hasVoted();
    }

    @Override
    public RaftLog open(RaftLogOptions options, RaftLogListener listener) {
        return withBundleClassLoader(
                () -> new SofaRaftLog(options, listener, transport, recoveryWaitMs));
    }

    /**
     * Runs an action with this bundle's class loader as the context class loader, which the threads
     * that it starts inherit.
     */
    private static <T> T withBundleClassLoader(Supplier<T> action) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(SofaRaftGroups.class.getClassLoader());
        try {
            return action.get();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static void createDirectory(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.ERROR, "Cannot create the directory " + directory, failed);
        }
    }
}
