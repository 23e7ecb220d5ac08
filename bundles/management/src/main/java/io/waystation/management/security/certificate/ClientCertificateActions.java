package io.waystation.management.security.certificate;

import io.waystation.controller.KeyValues;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Body;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.security.connection.ConnectedClient;
import io.waystation.management.security.connection.ConnectionOrder;
import io.waystation.management.security.connection.ConnectionPage;
import io.waystation.management.security.connection.Connections;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Manages the cluster's rules for client certificates on behalf of one operator. A change applies
 * on every connected node before its method returns. Thread-safe; calls block.
 */
public final class ClientCertificateActions {
    public static final Action SEE_CLIENT_CERTIFICATES =
            Action.of("SEE_CLIENT_CERTIFICATES", Role.ADMINISTRATOR);
    public static final Action TEST_CLIENT_CERTIFICATE =
            Action.of("TEST_CLIENT_CERTIFICATE", Role.ADMINISTRATOR);
    public static final Action SET_CERTIFICATE_MODE =
            Action.of("SET_CERTIFICATE_MODE", Role.ADMINISTRATOR).previewedBy(Role.ADMINISTRATOR);
    public static final Action SET_CERTIFICATE_MAPPING =
            Action.of("SET_CERTIFICATE_MAPPING", Role.ADMINISTRATOR);
    public static final Action ADD_CLIENT_CA = Action.of("ADD_CLIENT_CA", Role.ADMINISTRATOR);
    public static final Action REMOVE_CLIENT_CA = Action.of("REMOVE_CLIENT_CA", Role.ADMINISTRATOR);
    public static final Action UPLOAD_CRL = Action.of("UPLOAD_CRL", Role.ADMINISTRATOR);
    public static final Action REMOVE_CRL = Action.of("REMOVE_CRL", Role.ADMINISTRATOR);

    /** The maximum size of an uploaded file. */
    public static final int FILE_BYTES_MAX = 2 << 20;

    private static final Text TOO_LARGE =
            Text.of("CERTIFICATE_FILE_SIZE", "The file is larger than 2 MiB");
    private static final int PREVIEW_ROWS = 500;
    private static final int NAMES_MAX = 16;

    /** The nodes compare this certificate with their own copy, so its expiry has no effect. */
    private static final int NODE_DAYS = 36_500;

    private final ActionContext context;
    private final Node node;
    private final Connections connections;

    /**
     * The services of this node.
     *
     * @param withNodeUser extends changes of the given key-values to create the nodes' own client
     *     user, by which the preview tells their connections from those of applications
     * @param data the node's data directory
     */
    public record Node(
            KeyValueCache shared,
            NodeTls tls,
            ClientAccess access,
            BinaryOperator<Map<String, String>> withNodeUser,
            Path data) {}

    public ClientCertificateActions(ActionContext context, Node node, Connections connections) {
        this.context = context;
        this.node = node;
        this.connections = connections;
    }

    @Endpoint(
            route = "GET /client-certificates",
            action = "SEE_CLIENT_CERTIFICATES",
            summary =
                    "Returns the mode, the mapping, the trusted client CAs and the revocation"
                            + " lists")
    public ClientCertificateStatus status() {
        return context.read(SEE_CLIENT_CERTIFICATES, this::describe);
    }

    private ClientCertificateStatus describe() {
        KeyValues shared = node.shared.current();
        UserMapping mapping = StoredCertificates.mapping(shared);
        long nowMs = System.currentTimeMillis();
        return new ClientCertificateStatus(
                StoredCertificates.mode(shared.values()).label(),
                mapping.field().label(),
                mapping.pattern(),
                node.tls.isEnabled(),
                node.access.rules().isOn(),
                StoredCertificates.authorities(shared).stream()
                        .map(ClientCertificateStatus.Authority::of)
                        .toList(),
                StoredCertificates.lists(shared).stream()
                        .map(list -> ClientCertificateStatus.Revocations.of(list, nowMs))
                        .toList());
    }

    /** Returns the first 500 connections without a certificate, and their total. */
    @Endpoint(
            route = "GET /client-certificates/refused",
            action = "SET_CERTIFICATE_MODE",
            summary = "Returns the connections that the mode required would close")
    public ConnectionPage previewRequired() {
        return context.preview(
                SET_CERTIFICATE_MODE,
                () ->
                        connections.list(
                                ConnectedClient.NO_CERTIFICATE,
                                ConnectionOrder.OLDEST,
                                0,
                                PREVIEW_ROWS));
    }

    @Endpoint(
            route = "PUT /client-certificates/mode",
            action = "SET_CERTIFICATE_MODE",
            summary = "Sets the mode of all client ports: off, optional or required")
    public ClientCertificateStatus setMode(String mode) {
        String before = StoredCertificates.mode(node.shared.current().values()).label();
        return change(
                SET_CERTIFICATE_MODE,
                new Change("client certificates", before, CertificateText.printable(mode)),
                shared -> {
                    CertificateMode desired = CertificateMode.parse(mode);
                    if (desired != CertificateMode.OFF && !node.tls.isEnabled()) {
                        throw Reason.INVALID.because(
                                "CLIENT_CERTIFICATES_NEED_TLS",
                                "Client certificates need TLS: set the TLS mode to permissive or"
                                        + " enforcing first");
                    }
                    return CertificateChanges.mode(shared, desired, this::createNodeIdentity);
                });
    }

    private TlsIdentity createNodeIdentity() {
        return new CertificateIssuer(node.data)
                .selfSigned("Waystation nodes", List.of(), NODE_DAYS);
    }

    /** Sets the mapping. Connections whose user changes are closed. */
    @Endpoint(
            route = "PUT /client-certificates/mapping",
            action = "SET_CERTIFICATE_MAPPING",
            summary =
                    "Sets the field that names the client user (cn, subject, dns, email, uri or"
                            + " none), and a pattern whose group extracts the name")
    public ClientCertificateStatus setMapping(String field, @Default("") String pattern) {
        String before =
                names(() ->
                        Stream.of(StoredCertificates.mapping(node.shared.current()).describe()));
        return change(
                SET_CERTIFICATE_MAPPING,
                new Change(
                        "client certificates",
                        before,
                        (CertificateText.printable(field)
                                        + " "
                                        + CertificateText.printable(pattern))
                                .strip()),
                shared -> StoredCertificates.putMapping(UserMapping.parse(field, pattern)));
    }

    @Endpoint(
            route = "POST /client-certificates/authorities",
            action = "ADD_CLIENT_CA",
            summary = "Trusts the CA certificates in the body: PEM, DER or PKCS #7")
    public ClientCertificateStatus addAuthorities(@Body byte[] file) {
        String names =
                names(() ->
                        TlsFiles.certificates(limited(file)).stream()
                                .map(ClientCertificateStatus.Authority::of)
                                .map(each -> each.subject() + " " + each.id()));
        return change(
                ADD_CLIENT_CA,
                new Change("client CA", "", names),
                shared ->
                        node.withNodeUser.apply(
                                shared.values(),
                                CertificateChanges.addAuthorities(
                                        shared,
                                        TlsFiles.certificates(limited(file)),
                                        Instant.now())));
    }

    @Endpoint(
            route = "DELETE /client-certificates/authorities/{id}",
            action = "REMOVE_CLIENT_CA",
            summary = "Stops trusting a client CA, and closes the connections that depend on it")
    public ClientCertificateStatus removeAuthority(String id) {
        String subject =
                names(() ->
                        describe().authorities().stream()
                                .filter(each -> each.id().equals(id))
                                .map(ClientCertificateStatus.Authority::subject));
        return change(
                REMOVE_CLIENT_CA,
                new Change(CertificateText.printable(id), subject, ""),
                shared -> CertificateChanges.removeAuthority(shared, id, Instant.now()));
    }

    @Endpoint(
            route = "POST /client-certificates/revocation-lists",
            action = "UPLOAD_CRL",
            summary =
                    "Stores the CRLs in the body (PEM or DER), and closes the connections of"
                            + " revoked certificates")
    public ClientCertificateStatus uploadRevocationLists(@Body byte[] file) {
        String names =
                names(() ->
                        TlsFiles.revocationLists(limited(file)).stream()
                                .map(list ->
                                        CertificateText.name(list.getIssuerX500Principal())
                                                + " "
                                                + list.getThisUpdate().toInstant()));
        return change(
                UPLOAD_CRL,
                new Change("revocation list", "", names),
                shared ->
                        CertificateChanges.putLists(
                                shared, TlsFiles.revocationLists(limited(file))));
    }

    @Endpoint(
            route = "DELETE /client-certificates/revocation-lists/{id}",
            action = "REMOVE_CRL",
            summary = "Deletes a revocation list, so that its certificates are accepted again")
    public ClientCertificateStatus removeRevocationList(String id) {
        String issuer =
                names(() ->
                        describe().revocationLists().stream()
                                .filter(each -> each.id().equals(id))
                                .map(ClientCertificateStatus.Revocations::issuer));
        return change(
                REMOVE_CRL,
                new Change(CertificateText.printable(id), issuer, ""),
                shared -> CertificateChanges.removeList(shared, id));
    }

    @Endpoint(
            route = "POST /client-certificates/test",
            action = "TEST_CLIENT_CERTIFICATE",
            summary =
                    "Verifies the certificate in the body as a client port would, and names the"
                            + " step that fails")
    public CertificateTestResult test(@Body byte[] file) {
        return context.read(
                TEST_CLIENT_CERTIFICATE,
                () ->
                        file.length > FILE_BYTES_MAX
                                ? CertificateTestResult.refused(
                                        CertificateStep.PARSE, TOO_LARGE, "")
                                : CertificateTestResult.of(
                                        file,
                                        StoredCertificates.policy(node.shared.current()),
                                        Instant.now(),
                                        node.access.rules().users()::containsKey));
    }

    private static byte[] limited(byte[] file) {
        if (file.length > FILE_BYTES_MAX) {
            throw new ManagementException(Reason.INVALID, TOO_LARGE);
        }
        return file;
    }

    /** Describes a change for the audit log. The change itself reports invalid input. */
    private static String names(Supplier<Stream<String>> names) {
        try {
            return names.get().limit(NAMES_MAX).collect(Collectors.joining("; "));
        } catch (ManagementException | WaystationException invalid) {
            return "";
        }
    }

    private ClientCertificateStatus change(
            Action action, Change change, Function<KeyValues, Map<String, String>> work) {
        return context.apply(
                action,
                change,
                () -> {
                    try {
                        node.shared.change(work);
                    } catch (WaystationException e) {
                        throw new ManagementException(Reason.INVALID, Text.of(e), e);
                    }
                    return describe();
                });
    }
}
