package io.waystation.broker.client;

import io.waystation.broker.site.HostedSite;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.spi.site.SiteGroup;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A group of this node through the lives of its broker: when the replica's data is replaced, the
 * broker goes and another one comes, on the same port. Methods may be called from any thread but an
 * I/O thread.
 */
public final class HostedGroup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HostedGroup.class);
    private static final long TRY_AGAIN_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int TASKS_MAX = 16;

    private final BrokerOptions options;
    private final NodeServices node;
    private final SerialExecutor executor;
    private final HostedSite site;
    private final Set<ReplicationStrategy> strategies = new LinkedHashSet<>();
    private @Nullable Broker broker;
    private boolean isClosed;

    /**
     * Opens the group's broker.
     *
     * @param whenReady see {@link Broker#whenReady}; given where clients find it. Called once
     * @throws io.waystation.spi.WaystationException as {@link Broker} does
     */
    public HostedGroup(BrokerOptions options, NodeServices node, Consumer<String> whenReady) {
        this.options = options;
        this.node = node;
        site =
                new HostedSite(
                        new HostedSite.Options(
                                options.group(),
                                options.members(),
                                options.folder(),
                                options.replicas().quarantineBytesMax()),
                        node.stores(),
                        node.environment().features(),
                        new SeedHost());
        if (site.isRetired()) {
            LOG.warn(
                    "Group {} stays closed until the DR link has finished seeding it",
                    options.group());
            whenReady.accept(
                    options.group()
                            + "@"
                            + options.advertisedHost()
                            + ":"
                            + options.bind().getPort());
        } else {
            Broker first = open();
            first.whenReady(() -> whenReady.accept(options.group() + "@" + first.endpoint()));
            broker = first;
        }
        executor = node.environment().executor("group-" + options.group() + "-lives", TASKS_MAX);
    }

    /** Returns this replica as a DR link sees it. */
    public SiteGroup site() {
        return site;
    }

    BrokerOptions options() {
        return options;
    }

    /** Null while its data is replaced. */
    public synchronized @Nullable Broker broker() {
        return broker;
    }

    /** As {@link Broker#attach}. */
    public synchronized void attach(ReplicationStrategy next) {
        strategies.add(next);
        if (broker != null) {
            broker.attach(next);
        }
    }

    /** As {@link Broker#beginHandOver}. */
    public void beginHandOver() {
        Broker now = broker();
        if (now != null) {
            now.beginHandOver();
        }
    }

    /** As {@link Broker#uses}. */
    boolean uses(ReplicationStrategy strategy) {
        Broker now = broker();
        return now != null && now.uses(strategy);
    }

    /** As {@link Broker#detach}. */
    public synchronized void detach(ReplicationStrategy gone) {
        strategies.remove(gone);
        if (broker != null) {
            broker.detach(gone);
        }
    }

    /** As {@link Broker#close}; also waits for data that is being replaced. */
    @Override
    public void close() {
        Broker last;
        synchronized (this) {
            isClosed = true;
            last = broker;
            broker = null;
        }
        executor.close();
        if (last != null) {
            close(last);
        }
    }

    private Broker open() {
        Broker opened = new Broker(options, node);
        opened.whenRebuilt(() -> executor.execute(this::replace));
        site.opened(opened.replica());
        return opened;
    }

    private void close(Broker closing) {
        site.closing();
        closing.close();
    }

    private void replace() {
        Broker old;
        synchronized (this) {
            old = broker;
            broker = null;
        }
        if (old != null) {
            close(old);
            reopen();
        }
    }

    private void reopen() {
        try {
            Broker next = open();
            if (!use(next)) {
                close(next);
            }
        } catch (RuntimeException e) {
            LOG.error(
                    "Group {} is not there on this node; it is opened again in 10 s",
                    options.group(),
                    e);
            executor.schedule(TRY_AGAIN_NS, this::reopen);
        }
    }

    /** False when nobody is wanted any more. */
    private synchronized boolean use(Broker next) {
        if (isClosed) {
            return false;
        }
        broker = next;
        strategies.forEach(next::attach);
        LOG.info("Group {} is open again", options.group());
        return true;
    }

    private final class SeedHost implements HostedSite.Host {
        @Override
        public void closeBroker() {
            Broker old;
            synchronized (HostedGroup.this) {
                old = broker;
                broker = null;
            }
            if (old == null) {
                throw new WaystationException(Category.RETRY, "The replica is being reopened");
            }
            close(old);
        }

        @Override
        public void openBroker() {
            executor.execute(HostedGroup.this::reopen);
        }
    }
}
