package io.waystation.wire.health;

import io.netty.channel.ChannelHandler;

import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A load balancer's HTTP check, which a remoting server answers on its own port. The check is
 * plaintext even if TLS is enforced, and needs no credentials. Thread-safe.
 */
public final class HealthCheck {
    /**
     * The response header with a random id of the server. It shows whether two addresses lead to
     * the same one.
     */
    public static final String SERVER_ID = "Waystation-Server-Id";

    /** The path of a name server's check. */
    public static final String NAME_SERVER_PATH = "/health/nameserver";

    /** The request header with which a node marks its own checks. */
    public static final String FROM_NODE = "Waystation-Probe";

    private final AtomicLong balancerChecks = new AtomicLong();
    private final String serverId = UUID.randomUUID().toString();
    private final String path;
    private final Supplier<CompletableFuture<Boolean>> isUp;

    /**
     * Creates a check that responds to a GET of one path with the status 200 or 503.
     *
     * @param isUp called on an I/O thread for each request; must not block. A failure counts as
     *     false
     */
    public HealthCheck(String path, Supplier<CompletableFuture<Boolean>> isUp) {
        this.path = path;
        this.isUp = isUp;
    }

    /** Returns the path of the check that only the serving master of a broker group passes. */
    public static String masterPath(String group) {
        return "/health/master/" + group;
    }

    /** Returns the handler of one connection. It must precede TLS in the pipeline. */
    public ChannelHandler newHandler() {
        return new HealthCheckDetector(this);
    }

    /** Returns the number of checks so far, apart from those of nodes. */
    public long balancerChecks() {
        return balancerChecks.get();
    }

    CompletableFuture<String> respond(String target, boolean isFromNode) {
        if (!target.equals(path)) {
            return CompletableFuture.completedFuture(
                    response("404 Not Found", "This port answers only GET " + path));
        }
        if (!isFromNode) {
            balancerChecks.incrementAndGet();
        }
        return isUp.get()
                .handle((up, failure) ->
                        failure == null && up
                                ? response("200 OK", "UP")
                                : response("503 Service Unavailable", "DOWN"));
    }

    String response(String status, String line) {
        return String.join(
                "\r\n",
                "HTTP/1.1 " + status,
                SERVER_ID + ": " + serverId,
                "Content-Type: text/plain",
                "Content-Length: " + (line.length() + 1),
                "Cache-Control: no-store",
                "Connection: close",
                "",
                line + "\n");
    }
}
