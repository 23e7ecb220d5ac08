package io.waystation.management.security.tls;

import io.waystation.internal.tls.CertificateInfo;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.TlsAdmin;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.internal.tls.TlsStatus;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.Role;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.security.certificate.CertificateMode;
import io.waystation.management.security.certificate.StoredCertificates;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.util.List;

/**
 * Reports and changes the cluster's TLS configuration on behalf of one operator. Thread-safe;
 * changes block for a few seconds.
 */
public final class TlsActions {
    public static final Action SEE_TLS = Action.of("SEE_TLS", Role.VIEWER);

    // The node's operating-system user may run the actions that change TLS, because that user can
    // read and replace the TLS files anyway.
    public static final Action SET_TLS_MODE =
            Action.of("SET_TLS_MODE", Role.ADMINISTRATOR).allowedForLocalUser();
    public static final Action ROTATE_CA =
            Action.of("ROTATE_CA", Role.ADMINISTRATOR).allowedForLocalUser();

    private final ActionContext context;
    private final TlsAdmin admin;
    private final KeyValueCache store;

    public TlsActions(ActionContext context, NodeTls tls, KeyValueCache store) {
        this.store = store;
        this.context = context;
        this.admin = tls.admin();
    }

    @Endpoint(
            route = "GET /tls",
            action = "SEE_TLS",
            summary = "Returns the TLS mode, the certificates and what clients should trust")
    public TlsStatus status() {
        return context.read(SEE_TLS, admin::status);
    }

    @Endpoint(
            route = "PUT /tls/mode",
            action = "SET_TLS_MODE",
            summary = "Sets the cluster's TLS mode: disabled, permissive or enforcing")
    public TlsStatus setMode(String mode) {
        return change(
                SET_TLS_MODE,
                new Change("TLS mode", admin.status().mode(), mode),
                () -> {
                    TlsPolicy policy = TlsPolicy.parse(mode);
                    Check.input(
                            policy != TlsPolicy.DISABLED
                                    || StoredCertificates.mode(store.current().values())
                                            == CertificateMode.OFF,
                            Text.of(
                                    "CLIENT_CERTIFICATES_ON",
                                    "Client certificates need TLS: turn them off first"));
                    admin.setMode(policy);
                });
    }

    @Endpoint(
            route = "POST /tls/prepare-ca",
            action = "ROTATE_CA",
            summary =
                    "Publishes the next cluster CA: a generated one, or the key and chain in 'pem',"
                            + " with the key's 'passphrase'")
    public TlsStatus prepareAuthority(@Default("") String pem, @Default("") String passphrase) {
        return change(
                ROTATE_CA,
                new Change("next CA", "", pem.isBlank() ? "generated" : "imported"),
                () -> {
                    Check.input(
                            !pem.isBlank() || passphrase.isEmpty(),
                            Text.of(
                                            "CA_PASSPHRASE_UNUSED",
                                            "A passphrase requires the CA's key and certificates:"
                                                    + " add them, or remove it to generate a CA")
                                    .at("pem"));
                    admin.prepareAuthority(
                            pem.isBlank() ? null : TlsIdentity.parse(pem, passphrase));
                });
    }

    @Endpoint(
            route = "POST /tls/activate-ca",
            action = "ROTATE_CA",
            summary = "Replaces the cluster CA with the prepared one")
    public TlsStatus activateAuthority() {
        List<String> names =
                admin.status().authorities().stream().map(CertificateInfo::subject).toList();
        Change change =
                names.isEmpty()
                        ? new Change("CA", "", "")
                        : new Change("CA", names.getFirst(), names.getLast());
        return change(ROTATE_CA, change, admin::activateAuthority);
    }

    private TlsStatus change(Action action, Change change, Runnable work) {
        return context.apply(
                action,
                change,
                () -> {
                    try {
                        work.run();
                    } catch (WaystationException e) {
                        throw new ManagementException(
                                ManagementException.Reason.INVALID, Text.of(e), e);
                    }
                    return admin.status();
                });
    }
}
