package io.waystation.management.lifecycle.upgrade;

import static io.waystation.management.core.state.JsonMappers.LENIENT;

import io.waystation.internal.file.DurableFiles;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Below feature level 4, stores the rolling restart that this node coordinates, so that it
 * continues after the node's own restart. Without the file the operator only has to start it again,
 * so errors are logged and not thrown. One thread at a time may use it.
 */
record RunFile(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger(RunFile.class);

    /** How long a node may take to stop, including its wait for clients. */
    private static final long STOP_S_MAX = 60;

    /**
     * An unfinished rolling restart.
     *
     * @param nodes the nodes to restart, in order, as they were when it began
     * @param stepMs when its latest step began, in epoch milliseconds
     */
    record Run(
            String user,
            long timeoutSeconds,
            boolean allowDowntime,
            List<NodeRelease> nodes,
            long stepMs) {
        static Run parse(String json) {
            try {
                return LENIENT.readValue(json, Run.class);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        String toJson() {
            return LENIENT.valueToTree(this).toString();
        }

        Run at(long nowMs) {
            return new Run(user, timeoutSeconds, allowDowntime, nodes, nowMs);
        }

        /**
         * Returns whether the run is too old to continue. Nobody expects further restarts when a
         * node returns after hours.
         */
        boolean isExpired(long nowMs) {
            return Math.abs(nowMs - stepMs) / 1000
                    > timeoutSeconds + Math.max(timeoutSeconds, STOP_S_MAX);
        }
    }

    static RunFile in(Path data) {
        return new RunFile(data.resolve("rolling-restart.json"));
    }

    Optional<Run> read() {
        try {
            return Files.exists(path)
                    ? Optional.ofNullable(LENIENT.readValue(path.toFile(), Run.class))
                    : Optional.empty();
        } catch (IOException e) {
            LOG.warn("The rolling restart in {} cannot continue: {}", path, e.toString());
            delete();
            return Optional.empty();
        }
    }

    void write(Run run) {
        try {
            DurableFiles.replace(path, LENIENT.writeValueAsBytes(run));
        } catch (IOException e) {
            LOG.warn("The rolling restart will end if this node stops: {}", e.toString());
        }
    }

    void delete() {
        try {
            DurableFiles.delete(path);
        } catch (IOException e) {
            LOG.warn("Failed to delete {}: {}", path, e.toString());
        }
    }
}
