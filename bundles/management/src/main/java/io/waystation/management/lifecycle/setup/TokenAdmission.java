package io.waystation.management.lifecycle.setup;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.rpc.TokenCipher;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.FeatureLevel;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Gives the cluster secret to machines with a valid {@link Ticket}. Runs on every node.
 * Thread-safe.
 */
@Component(
        service = {},
        immediate = true)
public final class TokenAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(TokenAdmission.class);

    private final IssuedTokens issued;

    @Activate
    public TokenAdmission(@Reference NodeTransport transport, @Reference NodeMetadata metadata) {
        issued = new IssuedTokens(metadata.store(), transport);
        transport.secret().ifPresent(secret -> secret.serveJoins(this::respond));
    }

    /** An empty response makes the machine ask another node. */
    private byte[] respond(byte[] bytes) {
        try {
            Ticket.Request request = JsonMappers.LENIENT.readValue(bytes, Ticket.Request.class);
            return request == null || !issued.store().isStarted()
                    ? new byte[0]
                    : JsonMappers.LENIENT.writeValueAsBytes(decide(request));
        } catch (IOException
                | IllegalArgumentException
                | WaystationException
                | ManagementException e) {
            LOG.debug("Failed to check a join token: {}", e.getClass().getSimpleName());
            return new byte[0];
        }
    }

    private Ticket.Response decide(Ticket.Request request) {
        // A node that is cut off from the controller may have missed a revocation.
        issued.store().refresh();
        String secret = issued.secret();
        Optional<IssuedTokens.Entry> entry =
                issued.valid().stream()
                        .filter(each ->
                                each.hasId(request.id()) && request.isSignedWith(each.key(secret)))
                        .findFirst();
        boolean isCheck = request.node().isEmpty();
        if (entry.isEmpty() || !(isCheck || claim(request))) {
            return new Ticket.Response(true, null, "");
        }
        TokenCipher.Sealed sealed = TokenCipher.seal(isCheck ? "" : secret, request.publicKey());
        return new Ticket.Response(
                false, sealed, request.responseProof(entry.get().key(secret), sealed));
    }

    /** Binds the token to the request's machine, unless another one has been first. */
    private boolean claim(Ticket.Request request) {
        NodeId node = new NodeId(request.node());
        String machine =
                issued.transport().features().isEnabled(FeatureLevel.V7)
                        ? Objects.requireNonNullElse(request.machine(), "")
                        : "";
        Predicate<IssuedTokens.Entry> isOpen =
                each -> each.hasId(request.id()) && each.admits(request);
        AtomicBoolean isClaimed = new AtomicBoolean();
        issued.change(entries -> {
            isClaimed.set(entries.stream().anyMatch(isOpen));
            entries.replaceAll(
                    each -> isOpen.test(each) ? each.usedBy(node.value(), machine) : each);
        });
        if (isClaimed.get()) {
            LOG.info(
                    "Node {} has obtained the cluster secret with join token {}",
                    node,
                    request.id());
        } else {
            LOG.warn("Refused node {}: another machine has used join token {}", node, request.id());
        }
        return isClaimed.get();
    }
}
