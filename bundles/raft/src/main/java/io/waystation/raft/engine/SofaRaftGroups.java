package io.waystation.raft.engine;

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
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.GroupStoreProvider;
import io.waystation.spi.transport.NodeTransport;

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
 * The node's Raft groups. Nothing of SOFAJRaft is loaded before the first is opened; its threads
 * and classes stay as long as the bundle does, which is why this is never refreshed.
 */
@Component(
        configurationPid = "io.waystation.controller",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class SofaRaftGroups implements RaftGroups, RaftLogs {
    private final NodeTransport transport;
    private final GroupStoreProvider stores;
    private final long recoveryWaitMs;

    /** The node's settings; DS turns {@code _} into {@code .}. */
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

    /** Uses the default of {@code controller.recoveryWaitMs}. */
    public SofaRaftGroups(NodeTransport transport, GroupStoreProvider stores) {
        this(transport, stores, RaftTimes.RECOVERY_WAIT_MS);
    }

    /**
     * @param recoveryWaitMs how long a restarted member waits for missing voters before it votes
     */
    public SofaRaftGroups(NodeTransport transport, GroupStoreProvider stores, long recoveryWaitMs) {
        this.recoveryWaitMs = recoveryWaitMs;
        this.transport = transport;
        this.stores = stores;
    }

    @Override
    public RaftGroup open(RaftGroupOptions options, RaftStateMachine machine) {
        return withOurClasses(
                () -> {
                    GroupStore store = store(options.name(), options.folder());
                    try {
                        return new SofaRaftGroup(
                                options, machine, transport, store, recoveryWaitMs);
                    } catch (RuntimeException failed) {
                        store.close();
                        throw failed;
                    }
                });
    }

    @Override
    public OptionalInt number(String name, Path folder) {
        if (!Files.exists(folder)) {
            return OptionalInt.empty();
        }
        return withOurClasses(
                () -> {
                    try (GroupStore store = store(name, folder)) {
                        return MemberNumber.of(store.log().meta(), Term.NONE);
                    }
                });
    }

    @Override
    public void seed(RaftGroupOptions options, RaftStateMachine machine, long index) {
        boolean unused =
                withOurClasses(
                        () -> {
                            try (GroupStore store = store(options.name(), options.folder())) {
                                SeededLog.write(options, machine, index, store);
                                return true;
                            }
                        });
    }

    private GroupStore store(String name, Path folder) {
        makeFolder(folder);
        // A voter that forgets an acknowledged entry can undo a committed decision.
        return stores.openWithFsync(new GroupName(name), folder.resolve("log"));
    }

    @Override
    public OptionalInt number(MessageLog log, Term since) {
        return MemberNumber.of(log.meta(), since);
    }

    @Override
    public boolean hasVoted(MessageLog log) {
        return new LogMetaVotes(log.meta()).hasVoted();
    }

    @Override
    public RaftLog open(RaftLogOptions options, RaftLogListener listener) {
        return withOurClasses(() -> new SofaRaftLog(options, listener, transport, recoveryWaitMs));
    }

    /** The threads that are started from here inherit the class loader. */
    private static <T> T withOurClasses(Supplier<T> opening) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(SofaRaftGroups.class.getClassLoader());
        try {
            return opening.get();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static void makeFolder(Path folder) {
        try {
            Files.createDirectories(folder);
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.ERROR, "Cannot create the directory " + folder, failed);
        }
    }
}
