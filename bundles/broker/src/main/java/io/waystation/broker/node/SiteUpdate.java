package io.waystation.broker.node;

import io.waystation.broker.group.site.SiteFence;
import io.waystation.broker.group.site.SiteSetup;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Applies a change of the site's configuration to the running groups of a node. */
public final class SiteUpdate {
    private static final long FIRST_LEASE_WAIT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long POLL_MS = 20;
    private static final long TIMEOUT_S = 5;

    private SiteUpdate() {}

    /**
     * Blocks until all open groups enforce the configuration. If it adds a witness, the link first
     * gets some time to acquire the leases, so that writes continue without a pause.
     *
     * @param publish makes {@link NodeServices#site} return the configuration
     * @throws WaystationException ({@code RETRY}) if a group does not respond
     */
    public static void apply(
            SiteConfiguration next, Supplier<Collection<HostedGroup>> groups, Runnable publish) {
        try {
            long deadlineNs = System.nanoTime() + FIRST_LEASE_WAIT_NS;
            while (groups.get().stream().anyMatch(group -> awaitsFirstLease(group, next))
                    && System.nanoTime() - deadlineNs < 0) {
                Thread.sleep(POLL_MS);
            }
            publish.run();
            CompletableFuture.allOf(
                            groups.get().stream()
                                    .map(HostedGroup::applySite)
                                    .toArray(CompletableFuture[]::new))
                    .get(TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new WaystationException(Category.RETRY, "A broker group does not respond", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WaystationException(Category.RETRY, "Interrupted", e);
        }
    }

    private static boolean awaitsFirstLease(HostedGroup group, SiteConfiguration next) {
        SiteFence fence = group.engine().map(engine -> engine.site().fence()).orElse(null);
        return fence != null
                && SiteSetup.of(next, group.options().group()).requiresLease()
                && !fence.setup().requiresLease()
                && fence.lacksLease();
    }
}
