package io.waystation.management.monitoring.diagnostics;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/**
 * Gives one operator access to the log files, thread dump and support bundle of any node. The calls
 * throw a {@link ManagementException} if the node is unknown or unreachable. Thread-safe.
 */
public final class Diagnostics {

    public static final Action SEE_LOG = Action.of("SEE_LOG", Role.OPERATOR);
    public static final Action EXPORT_LOG = Action.of("EXPORT_LOG", Role.OPERATOR);
    public static final Action SEE_THREADS = Action.of("SEE_THREADS", Role.OPERATOR);
    public static final Action EXPORT_SUPPORT_BUNDLE =
            Action.of("EXPORT_SUPPORT_BUNDLE", Role.OPERATOR);

    /** The name of the current log file in the log directory. */
    public static final String LOG = "waystation.log";

    /** Returns a node's support bundle in Base64. The HTTP API serves it, as it has the content. */
    public static final NodeCall<Requester, String> SUPPORT_BUNDLE =
            new NodeCall<>("support.bundle", Requester.class, String.class, Duration.ofMinutes(2));

    /** The user for whom a node collects its support bundle, and the address of their client. */
    public record Requester(String user, String address) {}

    private final ActionContext context;
    private final NodeCalls calls;
    private final LocalNode self;

    public Diagnostics(ActionContext context, NodeCalls calls, LocalNode self) {
        this.context = context;
        this.calls = calls;
        this.self = self;
    }

    /** Returns the id of the node that serves the operator. */
    public String localNode() {
        return self.id();
    }

    /** Returns the ids of all nodes. It needs no controller, so it works during an outage. */
    public List<String> nodes() {
        return context.read(SEE_LOG, () -> self.addresses().keySet().stream().sorted().toList());
    }

    /**
     * Returns up to 500 of the newest matching log entries, oldest first. At most the last 4 MiB
     * are searched.
     *
     * @param words search words, each of which must occur in an entry, ignoring case
     */
    @Endpoint(
            route = "GET /nodes/{name}/log",
            action = "SEE_LOG",
            summary = "Returns the newest 500 entries of a node's log that contain all the words")
    public String tail(String node, @Default("") String words) {
        return context.read(SEE_LOG, () -> calls.call(node, NodeLogs.TAIL, words));
    }

    /** Returns the names of the log files, newest first. */
    @Endpoint(
            route = "GET /nodes/{name}/log/files",
            action = "SEE_LOG",
            summary = "Lists a node's log files, newest first")
    public List<String> files(String node) {
        return context.read(SEE_LOG, () -> calls.call(node, NodeLogs.FILES, "").files());
    }

    /**
     * Writes one of the {@link #files} to the stream, unchanged. The export is audited.
     *
     * @throws ManagementException NOT_FOUND if there is no such file, CONFLICT if it is rotated
     */
    @Endpoint(
            route = "GET /nodes/{name}/log/files/{file}",
            action = "EXPORT_LOG",
            summary = "Downloads a node's log file")
    public void export(String node, String file, OutputStream out) {
        context.change(
                EXPORT_LOG,
                new Change(node.equals(self.id()) ? file : file + " of " + node, "", ""),
                () -> copy(node, file, out));
    }

    private void copy(String node, String file, OutputStream out) {
        NodeLogs.Chunk first = calls.call(node, NodeLogs.READ, new NodeLogs.Position(file, 0));
        long offset = write(first.base64(), out);
        // Stop at the size that the file had at first, because a busy log never ends.
        while (offset < first.size()) {
            NodeLogs.Chunk next =
                    calls.call(node, NodeLogs.READ, new NodeLogs.Position(file, offset));
            if (!next.identity().equals(first.identity()) || next.base64().isEmpty()) {
                throw Reason.CONFLICT.because(
                        "LOG_ROTATED", "The log was rotated during the download; repeat it");
            }
            offset += write(next.base64(), out);
        }
    }

    private static int write(String base64, OutputStream out) {
        byte[] bytes = Base64.getDecoder().decode(base64);
        try {
            out.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.length;
    }

    /** Returns a thread dump in the format of {@code jcmd Thread.print}. */
    @Endpoint(
            route = "GET /nodes/{name}/threads",
            action = "SEE_THREADS",
            summary = "Returns a node's thread dump")
    public String threads(String node) {
        return context.read(SEE_THREADS, () -> calls.call(node, NodeLogs.THREADS, ""));
    }

    /** Writes a node's support bundle to the stream. The export is audited. */
    @Endpoint(
            route = "GET /nodes/{name}/support-bundle",
            action = "EXPORT_SUPPORT_BUNDLE",
            summary = "Downloads a ZIP file with a node's settings, logs, status and threads")
    public void supportBundle(String node, OutputStream out) {
        Requester requester = new Requester(context.user(), context.address());
        context.change(
                EXPORT_SUPPORT_BUNDLE,
                new Change(node, "", ""),
                () -> {
                    int _ = write(calls.call(node, SUPPORT_BUNDLE, requester), out);
                });
    }

    @Endpoint(
            route = "GET /log",
            action = "SEE_LOG",
            summary = "Returns the newest 500 log entries that contain all the words")
    String localTail(@Default("") String words) {
        return tail(self.id(), words);
    }

    @Endpoint(
            route = "GET /log/files",
            action = "SEE_LOG",
            summary = "Lists the log files, newest first")
    List<String> localFiles() {
        return files(self.id());
    }

    @Endpoint(
            route = "GET /log/files/{name}",
            action = "EXPORT_LOG",
            summary = "Downloads a log file")
    void localExport(String file, OutputStream out) {
        export(self.id(), file, out);
    }

    @Endpoint(
            route = "GET /support-bundle",
            action = "EXPORT_SUPPORT_BUNDLE",
            summary = "Downloads this node's support bundle")
    void localSupportBundle(OutputStream out) {
        supportBundle(self.id(), out);
    }
}
