package io.waystation.management.core.state;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.KeyValues;
import io.waystation.controller.Verdict;
import io.waystation.controller.admin.MetadataListener;
import io.waystation.controller.admin.MetadataSnapshot;
import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.text.Text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * This node's cache of the key-value store that all consoles share: accounts and settings. Changes
 * go to the authoritative copy in the controller. Reads use the cache, so they work while the
 * controller has no leader. On a standalone node the cache is the only copy. Thread-safe.
 *
 * <p>The cache is kept on disk as the {@link MetadataImage}. A local change is fsynced before it
 * takes effect. The controller's changes take effect first, so that a failing disk keeps no revoked
 * user in force.
 *
 * <p>Callers read and write plaintext. The {@link SecretEntries} are encrypted before they reach
 * the controller or a file.
 */
public final class KeyValueCache implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(KeyValueCache.class);

    private static final int ATTEMPTS_MAX = 50;

    private final ImageStorage storage;
    private final Optional<Source> source;
    private final List<Runnable> followers = new CopyOnWriteArrayList<>();
    private final Object subscriptionLock = new Object();
    private final SecretCipher cipher;
    private final SecretCipher.Reader reader;
    private volatile SecretView view = SecretView.EMPTY;

    private volatile MetadataImage image;
    private volatile boolean isKnown;

    private volatile ClusterFeatures features = ClusterFeatures.latest();

    /** Guarded by this. */
    private MetadataImage onDisk;

    /** Guarded by {@link #subscriptionLock}. */
    private Optional<Subscription> subscription = Optional.empty();

    private volatile Consumer<Set<String>> onChange = _ -> {};

    /**
     * Whether this node is importing its cached values into the cluster, because the controller's
     * store was still empty in the latest snapshot.
     */
    private volatile boolean isImporting;

    /**
     * The authoritative key-value store, which the controller holds. Calls block, and throw a
     * {@link ManagementException} (FAILED) while the controller has no leader.
     */
    public interface Source {
        /**
         * Subscribes a listener to the controller's state, which contains the key-value store. Does
         * not block.
         */
        Subscription subscribe(MetadataListener listener);

        /**
         * Applies the changes if the store is still at {@code seenRevision}, and returns false
         * otherwise.
         */
        boolean change(long seenRevision, Map<String, String> changes);
    }

    /**
     * Creates the cache. It follows the cluster's store from the first {@link #start} or {@link
     * #refresh}.
     *
     * @param loaded what the storage holds, or what stands in for it until the first change
     * @param source the cluster's store; empty on a standalone node
     */
    public KeyValueCache(
            MetadataImage loaded,
            ImageStorage storage,
            Optional<Source> source,
            SecretCipher cipher) {
        this.cipher = cipher;
        this.storage = storage;
        this.source = source;
        image = loaded;
        onDisk = loaded;
        isKnown = source.isEmpty() || loaded.documents().revision() > 0;
        reader = cipher.reader(this::publish);
        install(loaded);
    }

    /** Subscribes to the cluster's store, unless that has been done. Does not block. */
    public void start() {
        Optional<Subscription> _ = subscription();
    }

    /** Returns whether it follows the cluster's store, which a restore delays. */
    public boolean isStarted() {
        synchronized (subscriptionLock) {
            return subscription.isPresent();
        }
    }

    private Optional<Subscription> subscription() {
        synchronized (subscriptionLock) {
            if (subscription.isEmpty()) {
                subscription =
                        source.map(
                                cluster -> cluster.subscribe(snapshot -> apply(snapshot, cluster)));
            }
            return subscription;
        }
    }

    /** Limits local changes to what the cluster's feature level allows. */
    public void useLimitsOf(ClusterFeatures features) {
        this.features = features;
    }

    /** Returns the features that decide which formats may be stored. */
    public ClusterFeatures features() {
        return features;
    }

    /**
     * Sets the listener that {@link #change} calls with the changed keys before it returns. It runs
     * without a lock of this cache, and its exception fails the call but does not undo the change.
     */
    public void onChange(Consumer<Set<String>> listener) {
        onChange = listener;
    }

    /**
     * Runs a follower now, and after each change, snapshot and refresh. It runs under the lock of
     * this cache, so it must not call the controller, and must return early if its part is
     * unchanged.
     *
     * @return removes the follower
     */
    public synchronized Runnable follow(Runnable follower) {
        followers.add(follower);
        run(follower);
        return () -> followers.remove(follower);
    }

    public MetadataImage image() {
        return image;
    }

    /** Returns false on a cluster node that started without documents, until a leader responds. */
    public boolean isKnown() {
        return isKnown;
    }

    public boolean isStandalone() {
        return source.isEmpty();
    }

    /** Returns the entries. The secret ones are absent while this node lacks their key. */
    public KeyValues current() {
        return view.plain();
    }

    /** Returns the entries in both their stored and their decrypted form. */
    public SecretView view() {
        return view;
    }

    private synchronized void publish() {
        view = reader.open(image.documents());
        followers.forEach(KeyValueCache::run);
    }

    /** One follower's failure must keep the change neither from the others nor from the disk. */
    private static void run(Runnable follower) {
        try {
            follower.run();
        } catch (RuntimeException e) {
            LOG.error("Failed to apply the users and settings on this node", e);
        }
    }

    /**
     * Reloads the cache from the controller.
     *
     * @throws ManagementException FAILED if the controller has no leader, or the image cannot be
     *     written
     */
    public void refresh() {
        subscription().ifPresentOrElse(Subscription::refresh, this::reinstall);
        if (isImporting) {
            subscription().ifPresent(Subscription::refresh);
        }
        if (isImporting) {
            throw Reason.FAILED.because(
                    "ACCOUNTS_NOT_IMPORTED",
                    "The cluster has not imported this node's accounts yet; try again");
        }
    }

    private void apply(MetadataSnapshot snapshot, Source cluster) {
        boolean wasImporting = isImporting;
        synchronized (this) {
            // Check the snapshot and store it under the same lock, so that an empty snapshot never
            // overwrites a concurrent local change.
            boolean isUnused = snapshot.keyValues().revision() == 0;
            isImporting = isUnused && image.documents().revision() > 0;
            isKnown = true;
            // An unused store is new or has lost its data. It is no decision to delete anything.
            MetadataImage next = image.withNetworksOf(snapshot.configuration());
            install(isUnused ? next : next.with(snapshot.keyValues()));
            if (!isImporting) {
                return;
            }
        }
        if (!wasImporting) {
            LOG.info("Importing this node's accounts and settings into the cluster");
        }
        boolean _ = cluster.change(0, image.documents().values());
    }

    /** Reloads the cache from the controller, and keeps the cached values if that fails. */
    public void refreshIfPossible() {
        try {
            refresh();
        } catch (ManagementException e) {
            LOG.debug("Failed to refresh the accounts; using the cached copy: {}", e.getMessage());
        }
    }

    /**
     * Changes values for all consoles, with optimistic concurrency control.
     *
     * @param work computes the changes from the current values, or returns an empty map for none;
     *     called again after a concurrent change
     * @throws ManagementException FAILED if the controller has no leader
     */
    public void change(Function<KeyValues, Map<String, String>> work) {
        change(encrypting(work, source.isPresent()), onChange);
    }

    /** Like {@link #change}, for values that are already in their stored form. */
    public void changeStored(Function<SecretView, Map<String, String>> work) {
        change(work, onChange);
    }

    private Function<SecretView, Map<String, String>> encrypting(
            Function<KeyValues, Map<String, String>> work, boolean isShared) {
        return seen -> cipher.encrypt(seen, work.apply(seen.plain()), isShared);
    }

    private void change(
            Function<SecretView, Map<String, String>> work, Consumer<Set<String>> listener) {
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            refresh();
            SecretView latest = view;
            KeyValues seen = latest.stored();
            Map<String, String> changes = work.apply(latest);
            if (changes.isEmpty()) {
                return;
            }
            if (source.isEmpty()) {
                if (changeLocally(seen.revision(), changes)) {
                    listener.accept(changes.keySet());
                    return;
                }
            } else if (source.get().change(seen.revision(), changes)) {
                refresh();
                listener.accept(changes.keySet());
                return;
            }
        }
        throw Rejection.TOO_MANY_CHANGES.exception();
    }

    /**
     * Changes values for all consoles. If the controller has no leader, the change is applied only
     * to this node's cache, and lasts until a leader is available again.
     */
    public void changeWithLocalFallback(Function<KeyValues, Map<String, String>> work) {
        try {
            change(encrypting(work, source.isPresent()), _ -> {});
        } catch (ManagementException e) {
            if (e.reason() != Reason.FAILED) {
                throw e;
            }
            overlay(work);
        }
    }

    /**
     * Restores lost values, in their stored form, to this node's cache. In a cluster, this has a
     * lasting effect only if the controller's store is empty.
     */
    public synchronized void restoreLocally(Map<String, String> values) {
        long revision = image.documents().revision();
        if (source.isEmpty() || revision == 0) {
            boolean _ = changeLocally(revision, values);
        }
    }

    /** Changes only this node's cache. In a cluster, it lasts until the controller has values. */
    public synchronized void overlay(Function<KeyValues, Map<String, String>> work) {
        Map<String, String> changes = encrypting(work, false).apply(view);
        boolean _ = changes.isEmpty() || changeLocally(image.documents().revision(), changes);
    }

    /**
     * Replaces the {@link MetadataImage#defaults}. They apply even if the image cannot be written.
     */
    public synchronized void setDefaults(Map<String, String> defaults) {
        install(new MetadataImage(image.documents(), image.networks(), defaults));
    }

    private synchronized boolean changeLocally(long seenRevision, Map<String, String> changes) {
        KeyValues current = image.documents();
        if (seenRevision != current.revision()) {
            return false;
        }
        ChangeKeyValues command = current.command(ThreadLocalRandom.current().nextLong(), changes);
        Text exceeded = current.exceededLimit(command);
        if (!exceeded.isEmpty()) {
            throw new ManagementException(Reason.INVALID, exceeded);
        }
        KeyValues.Result result = current.apply(command);
        MetadataImage next = image.with(result.keyValues());
        write(next);
        install(next);
        return result.verdict() == Verdict.CONFIRMED;
    }

    private synchronized void reinstall() {
        install(image);
    }

    /** Puts an image in force, and writes it unless the disk has it. */
    private synchronized void install(MetadataImage next) {
        image = next;
        publish();
        if (!image.isStoredAs(onDisk)) {
            write(image);
        } else if (storage.needsRewrite()) {
            try {
                write(image);
            } catch (ManagementException e) {
                // The disk has the content, so a full one must fail neither a start nor a refresh.
                LOG.debug(
                        "Failed to rewrite the users and settings; will retry: {}", e.getMessage());
            }
        }
        onDisk = image;
    }

    private void write(MetadataImage next) {
        try {
            storage.write(next);
            onDisk = next;
        } catch (IOException e) {
            throw Reason.FAILED
                    .because(
                            "METADATA_NOT_WRITTEN",
                            "Cannot write this node's users and settings: {0}",
                            e)
                    .causedBy(e);
        }
    }

    @Override
    public void close() {
        synchronized (subscriptionLock) {
            subscription.ifPresent(Subscription::close);
        }
        reader.close();
    }
}
