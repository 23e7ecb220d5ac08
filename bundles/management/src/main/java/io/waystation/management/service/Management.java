package io.waystation.management.service;

import io.waystation.internal.cluster.ClusterUpgrade;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.cluster.config.NodeNetworks;
import io.waystation.management.cluster.plugin.ClusterPorts;
import io.waystation.management.cluster.plugin.PluginExtensions;
import io.waystation.management.cluster.plugin.rollout.NodePlugins;
import io.waystation.management.cluster.plugin.rollout.OptionalPlugin;
import io.waystation.management.core.auth.Account;
import io.waystation.management.core.auth.Accounts;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.auth.ApiToken;
import io.waystation.management.core.auth.ApiTokenStore;
import io.waystation.management.core.auth.ExternalSignIn;
import io.waystation.management.core.auth.ExternalUsers;
import io.waystation.management.core.auth.Grant;
import io.waystation.management.core.auth.ResumeToken;
import io.waystation.management.core.auth.Session;
import io.waystation.management.core.auth.SessionRegistry;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.feature.PluginFeatures;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.proxy.TrustedProxies;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;
import io.waystation.management.lifecycle.setup.NodeJoin;
import io.waystation.management.lifecycle.setup.NodeSetup;
import io.waystation.management.lifecycle.upgrade.NodeReleases;
import io.waystation.management.monitoring.alert.Installation;
import io.waystation.management.monitoring.alert.NodeAlarms;
import io.waystation.management.monitoring.probe.NodeProbes;
import io.waystation.management.monitoring.prometheus.Monitoring;
import io.waystation.management.recovery.site.Consoles;
import io.waystation.management.security.acl.InitialAccess;
import io.waystation.management.security.acl.NodeAccess;
import io.waystation.management.security.directory.Directory;
import io.waystation.management.security.oidc.OpenIdConnect;
import io.waystation.management.security.secrets.NodeSecrets;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.text.Text;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The management service. It authenticates users, and gives access to all other features through
 * {@link Operator}. It is activated on first use. Thread-safe.
 */
@Component(
        service = Management.class,
        property = NodeCalls.HANDLER_PROPERTY,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class Management {

    private static final String SET_UP = "SET_UP";
    private static final String SIGN_IN = ActionGuard.SIGN_IN;

    /** The source address recorded for actions that the node starts automatically. */
    static final String AUTOMATIC = "automatic";

    /**
     * The node settings that this component reads. Declarative Services maps {@code _} in a method
     * name to {@code .} in the key.
     */
    public @interface Settings {
        String node_id();

        String node_zone();

        String[] node_roles();

        String cluster_name();

        /** The absolute path of the node's data directory. */
        String data_folder();

        String[] cluster_nodes();

        String[] nameserver_list();

        String backup_passphraseFile();
    }

    private final Settings settings;
    private final NodeServices node = new NodeServices();
    private final ActionGuard guard;
    private final Accounts accounts;
    private final SessionRegistry sessions;
    private final Directory directory;
    private final ExternalUsers externalUsers;
    private final LocalCredentials credentials;

    @Activate
    public Management(
            Settings settings,
            BundleContext context,
            @Reference NodeTransport transport,
            @Reference ClusterUpgrade upgrade,
            @Reference RestartCoordinator restarts,
            @Reference NodeReleases releases,
            @Reference NodeCalls nodeCalls,
            @Reference PluginExtensions extensions,
            @Reference NodeAccess access,
            @Reference NodeSecrets secrets,
            @Reference NodeMetadata metadata,
            @Reference ClusterTopology topology,
            @Reference SiteConfigurations sites,
            @Reference NodeNetworks networks,
            @Reference ClusterPorts ports,
            @Reference NodePlugins plugins,
            @Reference NodeProbes probes,
            @Reference NodeAlarms nodeAlarms) {
        this.settings = settings;
        node.add(Settings.class, settings);
        node.add(BundleContext.class, context);
        node.add(NodeTransport.class, transport);
        node.add(ClusterUpgrade.class, upgrade);
        node.add(ClusterTopology.class, topology);
        node.add(SiteConfigurations.class, sites);
        List.of(restarts, releases, nodeCalls, extensions, access, secrets, metadata)
                .forEach(node::add);
        List.of(networks, ports, plugins, probes, nodeAlarms).forEach(node::add);
        NodeLookup lookup = node.add(new NodeLookup(settings, context));
        node.add(lookup.self());
        node.add(node.plugins());
        node.start(Features.ALL);
        guard = node.get(ActionGuard.class);
        accounts = node.get(Accounts.class);
        sessions = node.get(SessionRegistry.class);
        directory = node.get(Directory.class);
        externalUsers = node.get(ExternalUsers.class);
        credentials = node.get(LocalCredentials.class);
        node.add(this);
    }

    NodeServices services() {
        return node;
    }

    /** Returns the registry to which an optional plugin adds its feature. */
    public PluginFeatures plugins() {
        return node.plugins();
    }

    /** Returns the error for a route of an optional plugin that does not run on this node. */
    public ManagementException absenceOf(OptionalPlugin plugin) {
        return plugin.isInstalledIn(node.get(KeyValueCache.class).view().stored())
                ? plugin.notRunning(nodeId())
                : plugin.notInstalled();
    }

    /** Returns the addresses of the other consoles, without a permission check. */
    public Consoles consoles() {
        return node.get(Consoles.class);
    }

    /** Returns the proxies whose forwarding headers count, without a permission check. */
    public TrustedProxies trustedProxies() {
        return TrustedProxies.parse(
                Setting.TRUSTED_PROXIES.in(node.get(KeyValueCache.class).current()));
    }

    /** Returns the sign-in through the OpenID Connect provider, which anonymous users start. */
    public OpenIdConnect openIdConnect() {
        return node.get(OpenIdConnect.class);
    }

    /** Returns this node's metrics and readiness, without a permission check. */
    public Monitoring monitoring() {
        return node.get(Monitoring.class);
    }

    /**
     * Returns an operator for one request with an API token or an identity provider's token. A
     * refusal is audited.
     *
     * @param from the client's address
     * @throws ManagementException NOT_SIGNED_IN if the token is unknown or revoked; NOT_ALLOWED if
     *     its user has no role; FAILED if its provider is unavailable
     */
    public Operator authenticate(String secret, String from) {
        long nowMs = System.currentTimeMillis();
        if (!secret.startsWith(ApiToken.PREFIX)) {
            return externalUsers
                    .authenticate(secret, from, nowMs)
                    .map(session -> new Operator(session, node))
                    .orElseThrow(() -> refuse(from, Rejection.TOKEN_MISSING.exception()));
        }
        Optional<ApiToken> token = new ApiTokenStore(node.get(KeyValueCache.class)).find(secret);
        if (token.isEmpty()) {
            throw refuse(
                    from,
                    Reason.NOT_SIGNED_IN.because(
                            "TOKEN_UNKNOWN", "The API token is unknown or revoked"));
        }
        return new Operator(Session.ofToken(token.get(), from, nowMs), node);
    }

    private ManagementException refuse(String from, ManagementException error) {
        guard.recordRefusedToken("token:", from, error);
        return error;
    }

    /** Returns an operator for one request that another node has authenticated. */
    public Operator delegate(String user, Role role, String from) {
        return delegate(user, Grant.of(role), from);
    }

    /** Like {@link #delegate(String, Role, String)}, for a user who may have limited roles. */
    public Operator delegate(String user, Grant grant, String from) {
        return new Operator(Session.delegated(user, grant, from, System.currentTimeMillis()), node);
    }

    /**
     * Returns whether no account exists yet, so that the first one can be created with the setup
     * code.
     */
    public boolean needsSetUp() {
        return accounts.isEmpty();
    }

    /** Returns why the set-up that this node waits for has failed; otherwise an empty string. */
    public String setupFailure() {
        return node.get(NodeAccess.class).setupFailure();
    }

    /** Returns the access control for the first account, with a client user if keys are given. */
    public InitialAccess initialAccess(String accessKey, String secretKey) {
        return new InitialAccess(node.get(NodeAccess.class), accessKey, secretKey);
    }

    /**
     * Creates the first account, an administrator, and signs it in.
     *
     * @param from the client's address
     */
    public Operator setUp(String code, String name, String password, String from) {
        return setUp(code, name, password, initialAccess("", ""), from);
    }

    /** Like {@link #setUp(String, String, String, String)}, and stores access control with it. */
    public Operator setUp(
            String code, String name, String password, InitialAccess access, String from) {
        requireSetupCode(code, name, from);
        ClusterFeatures features = node.get(ClusterFeatures.class);
        Account account =
                accounts.addFirst(name, password, stored -> access.changes(stored, features));
        credentials.endSetUp();
        guard.record(account.name(), from, SET_UP, new Change(account.name(), "", ""), "done");
        access.audit((action, change) ->
                guard.record(account.name(), from, action, change, ActionGuard.DONE));
        return operator(account, from);
    }

    /**
     * Authorizes one step of joining this node to a cluster, while it has no accounts.
     *
     * @param from the client's address
     * @throws ManagementException WRONG_SECRET for an incorrect setup code, CONFLICT if an account
     *     exists
     */
    public NodeJoin join(String code, String from) {
        requireSetupCode(code, NodeJoin.USER, from);
        Operator operator = delegate(NodeJoin.USER, Role.ADMINISTRATOR, from);
        return new NodeJoin(
                operator.feature(NodeSetup.class),
                () -> operator.feature(Nodes.class).restart(nodeId()));
    }

    private void requireSetupCode(String code, String name, String from) {
        if (!needsSetUp()) {
            throw Reason.CONFLICT.because("SETUP_COMPLETE", "Setup is already complete; sign in");
        }
        if (!credentials.setupCode().matches(code)) {
            guard.recordFailure(name, from, SET_UP, Text.valueOf(Reason.WRONG_SECRET));
            throw Reason.WRONG_SECRET
                    .because(
                            "WRONG_SETUP_CODE",
                            "Incorrect setup code: 'waystation setup-code' on the node shows it")
                    .at("code");
        }
    }

    /**
     * Signs in with a name and password. The directory is asked only about names of no account.
     *
     * @param from the client's address
     * @throws ManagementException WRONG_SECRET or LOCKED; CONFLICT if no account exists yet;
     *     NOT_ALLOWED for a directory user without a role; FAILED if the directory is unavailable
     */
    public Operator signIn(String name, String password, String from) {
        if (needsSetUp()) {
            throw Reason.CONFLICT.because(
                    "NO_ACCOUNTS",
                    "This node has no accounts yet. Create the first one with 'waystation setup',"
                            + " or in the console with the code from 'waystation setup-code'");
        }
        if (!accounts.exists(name) && directory.isEnabled()) {
            String user = Directory.userName(name);
            return new Operator(
                    externalUsers.signIn(
                            directory.id(), user, from, () -> directory.signIn(user, password)),
                    node);
        }
        try {
            Account account = accounts.signIn(name, password);
            guard.record(account.name(), from, SIGN_IN, new Change("", "", ""), "done");
            return operator(account, from);
        } catch (ManagementException e) {
            guard.recordFailure(name, from, SIGN_IN, Text.valueOf(e.reason()));
            throw e;
        }
    }

    /**
     * Signs in a user whom an identity provider has authenticated.
     *
     * @param from the client's address
     */
    public Operator signIn(ExternalSignIn signIn, String from) {
        return new Operator(externalUsers.begin(signIn, from), node);
    }

    /** Audits a failed sign-in at an identity provider; {@code name} is empty if it is unknown. */
    public void recordFailedSignIn(
            String provider, String name, String from, ManagementException error) {
        externalUsers.recordFailure(provider, name, from, error);
    }

    /**
     * Signs in the node's operating-system user, with the operator role.
     *
     * @param key the content of the file {@code local-key} in the node's data directory, which only
     *     that user can read
     * @param from the client's address
     * @throws ManagementException WRONG_SECRET if the key is incorrect
     */
    public Operator signInLocally(String key, String from) {
        if (!credentials.localKey().matches(key)) {
            guard.recordFailure(
                    Session.LOCAL_USER, from, SIGN_IN, Text.valueOf(Reason.WRONG_SECRET));
            throw Reason.WRONG_SECRET.because("WRONG_LOCAL_KEY", "Incorrect local key");
        }
        guard.record(Session.LOCAL_USER, from, SIGN_IN, new Change("", "", ""), ActionGuard.DONE);
        return new Operator(sessions.beginLocal(from), node);
    }

    /**
     * Resumes the session of the user who restarted this node, without a new sign-in.
     *
     * @param secret the token from {@link Operator#issueResumeToken}
     * @param from the client's address
     * @return the operator, or empty if the token is no longer valid
     */
    public Optional<Operator> resumeSession(String secret, String from) {
        return node.get(ResumeToken.class)
                .redeem(secret, accounts::find)
                .map(account -> {
                    Change change = new Change("", "", "after a restart");
                    guard.record(account.name(), from, SIGN_IN, change, ActionGuard.DONE);
                    return sessions.begin(account, from);
                })
                .or(() -> externalUsers.resume(node.get(ResumeToken.class), secret, from))
                .map(session -> new Operator(session, node));
    }

    private Operator operator(Account account, String from) {
        return new Operator(sessions.begin(account, from), node);
    }

    /** Returns this node's id. */
    public String nodeId() {
        return settings.node_id();
    }

    /** Returns this node's home directory. */
    public Path home() {
        return Path.of(settings.data_folder(), "..").normalize();
    }

    /** Returns this node's zone. */
    public String zone() {
        return settings.node_zone();
    }

    /** Returns whether this node was started without a cluster. */
    public boolean isStandalone() {
        return settings.cluster_nodes().length == 0;
    }

    /** Returns the display name and the site, which the sign-in page shows to anybody. */
    public Installation installation() {
        return node.get(Installation.class);
    }

    @Deactivate
    public void close() {
        node.close();
    }
}
