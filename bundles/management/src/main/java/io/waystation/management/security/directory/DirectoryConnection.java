package io.waystation.management.security.directory;

import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.extensions.StartTLSExtendedRequest;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.TestReport;
import io.waystation.management.core.audit.AuditEntry;
import io.waystation.management.core.outbound.ClientTls;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Objects;
import java.util.Set;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * An encrypted connection to one directory server, bound as the bind account. Methods throw a
 * {@link ManagementException} (FAILED) if the server fails or does not respond in time. Not
 * thread-safe.
 */
final class DirectoryConnection implements AutoCloseable {
    private static final int MESSAGE_BYTES_MAX = 1 << 20;
    private static final int DETAIL_CHARS_MAX = 300;

    /** The results with which servers reject a wrong password, or a locked or expired account. */
    private static final Set<ResultCode> REJECTIONS =
            Set.of(
                    ResultCode.INVALID_CREDENTIALS,
                    ResultCode.INAPPROPRIATE_AUTHENTICATION,
                    ResultCode.CONSTRAINT_VIOLATION,
                    ResultCode.UNWILLING_TO_PERFORM);

    private final DirectoryServer server;
    private final DirectorySettings settings;
    private final VerifyingSockets sockets;
    private final LDAPConnection connection;

    private DirectoryConnection(
            DirectoryServer server, DirectorySettings settings, Outbound outbound) {
        this.server = server;
        this.settings = settings;
        sockets =
                new VerifyingSockets(outbound.tls(settings.caCertificate()), settings.timeoutMs());
        LDAPConnectionOptions options = new LDAPConnectionOptions();
        options.setConnectTimeoutMillis(settings.timeoutMs());
        options.setResponseTimeoutMillis(settings.timeoutMs());
        options.setMaxMessageSize(MESSAGE_BYTES_MAX);
        options.setUseSynchronousMode(true);
        // Following a referral would send the bind password to a server that nobody configured.
        options.setFollowReferrals(false);
        connection = new LDAPConnection(server.usesStartTls() ? null : sockets, options);
    }

    /** Connects, negotiates TLS and binds, and records each of these steps. */
    static DirectoryConnection open(
            String url, DirectorySettings settings, Outbound outbound, TestReport.Builder report) {
        DirectoryConnection opened =
                new DirectoryConnection(DirectoryServer.parse(url), settings, outbound);
        try {
            opened.connect(report);
            Text _ = report.step("bind", opened::bindAsService, account -> account);
            return opened;
        } catch (RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private void connect(TestReport.Builder report) {
        try {
            connection.connect(server.host(), server.port(), settings.timeoutMs());
            if (server.usesStartTls()) {
                startTls();
            }
        } catch (LDAPException e) {
            boolean isReached = e instanceof StartTlsException || isCausedByTls(e);
            if (isReached) {
                report.pass("connect", server.toString());
            }
            ManagementException failure =
                    failed(
                            isReached
                                    ? Text.of("LDAP_TLS_FAILED", "TLS failed with {0}", server)
                                    : Text.of(
                                            "LDAP_CONNECT_FAILED", "Cannot connect to {0}", server),
                            e);
            report.fail(isReached ? "tls" : "connect", Text.of(failure));
            throw failure;
        }
        report.pass("connect", server.toString());
        SSLSession session = connection.getSSLSession();
        report.pass("tls", Objects.requireNonNull(session).getProtocol());
    }

    private static final class StartTlsException extends LDAPException {
        private static final long serialVersionUID = 1;

        StartTlsException(LDAPException cause) {
            super(cause);
        }
    }

    private void startTls() throws StartTlsException {
        try {
            var result = connection.processExtendedOperation(new StartTLSExtendedRequest(sockets));
            if (!result.getResultCode().equals(ResultCode.SUCCESS)) {
                throw new LDAPException(result);
            }
        } catch (LDAPException e) {
            throw new StartTlsException(e);
        }
    }

    private static boolean isCausedByTls(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                return true;
            }
        }
        return false;
    }

    private Text bindAsService() {
        try {
            var _ = connection.bind(settings.bindDn(), settings.bindPassword());
            return settings.bindDn().isEmpty()
                    ? Text.of("LDAP_ANONYMOUS", "Anonymous access")
                    : Text.plain(settings.bindDn());
        } catch (LDAPException e) {
            throw failed(
                    Text.of("LDAP_BIND_FAILED", "The bind account cannot sign in to {0}", server),
                    e);
        }
    }

    /**
     * Verifies a user's password, and then continues as the bind account.
     *
     * @throws ManagementException WRONG_SECRET if the password is empty or the server rejects it
     */
    void verifyPassword(String dn, String password) {
        Credentials.checkPassword(password);
        try {
            var _ = connection.bind(dn, password);
        } catch (LDAPException e) {
            if (REJECTIONS.contains(e.getResultCode())) {
                throw Reason.WRONG_SECRET.because(
                        "LDAP_PASSWORD_REJECTED",
                        "The directory rejected the password: {0}",
                        describe(e));
            }
            throw failed(
                    Text.of("LDAP_VERIFY_FAILED", "Cannot verify the password on {0}", server), e);
        }
        Text _ = bindAsService();
    }

    /**
     * Searches a subtree. References to other servers within it are ignored.
     *
     * @throws ManagementException NOT_ALLOWED if more than {@code max} entries match, or more than
     *     the server returns
     */
    List<SearchResultEntry> search(String base, Filter filter, int max, String... attributes) {
        SearchRequest request = new SearchRequest(base, SearchScope.SUB, filter, attributes);
        // Ask for one more and count, because not every server reports that it hit the limit.
        request.setSizeLimit(max + 1);
        try {
            List<SearchResultEntry> entries = connection.search(request).getSearchEntries();
            if (entries.size() <= max) {
                return entries;
            }
        } catch (LDAPException e) {
            if (!e.getResultCode().equals(ResultCode.SIZE_LIMIT_EXCEEDED)) {
                throw failed(cannotSearch(base), e);
            }
        }
        throw Reason.NOT_ALLOWED.because(
                "LDAP_TOO_MANY_ENTRIES", "Too many directory entries match below {0}", base);
    }

    /** Returns whether an entry exists, is readable and matches a filter. */
    boolean matches(String dn, Filter filter) {
        try {
            return connection
                            .search(dn, SearchScope.BASE, filter, SearchRequest.NO_ATTRIBUTES)
                            .getEntryCount()
                    > 0;
        } catch (LDAPException e) {
            if (e.getResultCode().equals(ResultCode.NO_SUCH_OBJECT)) {
                return false;
            }
            throw failed(cannotSearch(dn), e);
        }
    }

    private static ManagementException failed(Text what, LDAPException cause) {
        Text why = ClientTls.refusal(cause).orElseGet(() -> Text.plain(describe(cause)));
        return new ManagementException(Reason.FAILED, Text.concat(what, ": ", why), cause);
    }

    /** Returns the innermost reason, because the library's own messages repeat the whole chain. */
    private static String describe(LDAPException error) {
        if (error.getResultCode().equals(ResultCode.REFERRAL)) {
            return "the entry is on another server, and referrals are not followed";
        }
        Throwable root = error;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String text =
                root instanceof LDAPException ldap
                        ? ldap.getResultCode().getName() + diagnostic(ldap)
                        : root.getClass().getSimpleName() + " (" + root.getMessage() + ")";
        return AuditEntry.truncate(text, DETAIL_CHARS_MAX);
    }

    private static String diagnostic(LDAPException error) {
        String message = error.getDiagnosticMessage();
        return message == null ? "" : " (" + message.replace("\0", "").strip() + ")";
    }

    @Override
    public void close() {
        connection.close();
    }

    private static Text cannotSearch(String base) {
        return Text.of("LDAP_SEARCH_FAILED", "Cannot search below {0}", base);
    }
}
