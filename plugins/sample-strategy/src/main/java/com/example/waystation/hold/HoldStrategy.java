package com.example.waystation.hold;

import io.waystation.spi.Check;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicationStrategy;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

import java.net.URI;
import java.nio.file.Path;

/**
 * A group of one with a switch: while a file named {@code hold} lies in the folder of this plugin's
 * jar, whoever writes gets a retryable error, and reading goes on. What is acknowledged survives a
 * power cut.
 */
@Component
public final class HoldStrategy implements ReplicationStrategy {
    private final Path hold;

    /** For the container, which makes one as soon as the jar is there. */
    @Activate
    public HoldStrategy(BundleContext context) {
        this(holdBeside(context));
    }

    /**
     * @param hold the file that keeps from writing, while it is there
     */
    public HoldStrategy(Path hold) {
        this.hold = hold;
    }

    /** In the folder of this plugin's jar. */
    static Path holdBeside(BundleContext context) {
        return Path.of(URI.create(context.getBundle().getLocation())).resolveSibling("hold");
    }

    @Override
    public String name() {
        return "hold";
    }

    @Override
    public Replica open(ReplicaContext context) {
        Check.input(
                context.members().size() == 1,
                "broker.strategy=hold is for groups of one replica, not of %s",
                context.members());
        Check.input(
                context.forcesToDevice(),
                "broker.strategy=hold requires store.flush=sync, so that acknowledged messages"
                        + " survive a power failure");
        return new HoldReplica(context, hold);
    }
}
