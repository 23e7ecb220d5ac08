package io.waystation.management;

import io.waystation.spi.cluster.ClusterUpgrade;

import org.osgi.framework.BundleContext;

import java.nio.file.Path;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Somebody who is signed in, and everything that can be done. What is not allowed, or no longer, is
 * refused by the call itself. Any thread.
 */
public final class Operator {

    private final Session session;
    private final Gate gate;
    private final Cluster cluster;
    private final BrokerGroups brokerGroups;
    private final Nodes nodes;
    private final NodeSetup setup;
    private final Voters voters;
    private final Upgrades upgrades;
    private final Diagnosis diagnosis;
    private final ClusterConfiguration configuration;
    private final Zones zones;
    private final Backups backups;
    private final History history;
    private final Alarms alarms;
    private final ClusterSettings settings;
    private final Quarantines quarantines;
    private final Sites sites;
    private final Topics topics;
    private final ConsumerGroups groups;
    private final Messages messages;
    private final Plugins plugins;
    private final Users users;
    private final ApiTokens apiTokens;
    private final Monitoring monitoring;
    private final ClientUsers clientUsers;
    private final Sessions sessions;
    private final SessionRegistry registry;
    private final ReturnTicket ticket;
    private final Accounts accounts;
    private final AuditLog audit;

    Operator(Session session, Parts parts) {
        this.session = session;
        gate = parts.gate();
        cluster = parts.cluster();
        Controller controller = new Controller(parts.container());
        GroupReader reader = new GroupReader(cluster, controller);
        configuration = new ClusterConfiguration(this, controller, parts.self().id());
        zones = new Zones(this, configuration, parts.networks());
        Supplier<Set<String>> known = () -> parts.self().addresses().keySet();
        brokerGroups = new BrokerGroups(this, reader, controller, configuration, known);
        nodes =
                new Nodes(
                        this, reader, brokerGroups, configuration, parts.restarts(), parts.self());
        setup =
                new NodeSetup(
                        this,
                        controller,
                        new LocalSettings(parts.container()),
                        parts.self(),
                        parts.data());
        voters = new Voters(this, controller, configuration, known);
        upgrades = new Upgrades(this, parts.upgrade());
        diagnosis = new Diagnosis(this, parts.logFolder());
        backups = new Backups(this, session, parts.backups(), parts.self(), parts.data());
        history = new History(this, parts.history());
        alarms = new Alarms(this, parts.alarms(), parts.shared());
        settings = new ClusterSettings(this, parts.shared());
        quarantines = new Quarantines(this, cluster, new LocalBroker(parts.container()));
        sites = new Sites(this, parts.container());
        topics = new Topics(this, cluster, reader);
        groups = new ConsumerGroups(this, cluster);
        messages = new Messages(this, cluster);
        plugins = new Plugins(this, parts.container(), parts.pluginFolder(), parts.panels());
        accounts = parts.accounts();
        users = new Users(this, accounts);
        apiTokens = new ApiTokens(this, new ApiTokenStore(parts.shared()));
        monitoring = parts.monitoring();
        clientUsers = new ClientUsers(this, parts.shared(), parts.access(), reader);
        registry = parts.sessions();
        ticket = parts.ticket();
        sessions = new Sessions(this, session, gate, registry);
        audit = new AuditLog(this, parts.audit());
    }

    /**
     * What the service is made of.
     *
     * @param data folder of this node
     */
    record Parts(
            Nodes.Self self,
            RestartOrders restarts,
            ClusterUpgrade upgrade,
            Gate gate,
            SessionRegistry sessions,
            ReturnTicket ticket,
            Cluster cluster,
            Accounts accounts,
            KeyValueCopy shared,
            NodeAccess access,
            NodeNetworks networks,
            AuditStore audit,
            BackupRuns backups,
            HistoryStore history,
            AlarmBoard alarms,
            Monitoring monitoring,
            PluginPanels panels,
            BundleContext container,
            Path data) {

        /** Of the node's own plugins. */
        Path pluginFolder() {
            return data.resolveSibling("plugins");
        }

        Path logFolder() {
            return data.resolveSibling("log");
        }
    }

    /** The account's name. */
    public String name() {
        return session.who();
    }

    /**
     * The role that the account has now.
     *
     * @throws ManagementException NOT_SIGNED_IN when the session is over
     */
    public Role role() {
        return gate.role(session);
    }

    /** Whether an action would be allowed now, to show or hide it. */
    public boolean may(Action action) {
        return gate.allows(session, action);
    }

    /** The cluster as it is now. */
    public ClusterStatus status() {
        return read(Action.SEE_CLUSTER, () -> StatusReader.read(cluster));
    }

    public BrokerGroups brokerGroups() {
        return brokerGroups;
    }

    public Nodes nodes() {
        return nodes;
    }

    public Zones zones() {
        return zones;
    }

    /** Of this node. */
    public NodeSetup setup() {
        return setup;
    }

    public Voters voters() {
        return voters;
    }

    public Upgrades upgrades() {
        return upgrades;
    }

    public Diagnosis diagnosis() {
        return diagnosis;
    }

    public ClusterConfiguration configuration() {
        return configuration;
    }

    public Backups backups() {
        return backups;
    }

    /** What was measured of the cluster. */
    public History history() {
        return history;
    }

    public RetentionActions retention() {
        return new RetentionActions(this, cluster);
    }

    public Alarms alarms() {
        return alarms;
    }

    /** Of all consoles. */
    public ClusterSettings settings() {
        return settings;
    }

    public Quarantines quarantines() {
        return quarantines;
    }

    public Sites sites() {
        return sites;
    }

    public Topics topics() {
        return topics;
    }

    public ConsumerGroups groups() {
        return groups;
    }

    public Messages messages() {
        return messages;
    }

    public JmsManagement jms() {
        return new JmsManagement(this, cluster);
    }

    public Plugins plugins() {
        return plugins;
    }

    public ApiTokens apiTokens() {
        return apiTokens;
    }

    /** Returns this node's metrics in the Prometheus text format. */
    public String metrics() {
        return read(Action.SEE_CLUSTER, monitoring::scrape);
    }

    public Users users() {
        return users;
    }

    public ClientUsers clientUsers() {
        return clientUsers;
    }

    public Sessions sessions() {
        return sessions;
    }

    /** Changes one's own password. One's other sessions end; this one goes on. */
    public void changePassword(String old, String password) {
        change(
                Action.CHANGE_PASSWORD,
                new Gate.Change(session.who(), "", ""),
                () -> session.renew(accounts.changePassword(session.who(), old, password)));
    }

    /**
     * For who is about to restart this node.
     *
     * @return a secret that signs them in again afterwards, once
     * @throws ManagementException NOT_SIGNED_IN when this session is over
     */
    public String returnTicket() {
        return ticket.issue(
                gate.account(session)
                        .orElseThrow(
                                () ->
                                        new ManagementException(
                                                ManagementException.Reason.NOT_SIGNED_IN,
                                                "This session is over: sign in")));
    }

    /** Ends this session. */
    public void signOut() {
        if (!session.isEnded()) {
            registry.end(session);
            gate.record(
                    session.who(),
                    session.from(),
                    "SIGN_OUT",
                    new Gate.Change("", "", ""),
                    Gate.DONE);
        }
    }

    public AuditLog audit() {
        return audit;
    }

    <T> T read(Action action, Supplier<T> work) {
        return gate.read(session, action, work);
    }

    /** Works out what an action would do. */
    <T> T preview(Action action, Supplier<T> work) {
        return gate.preview(session, action, work);
    }

    void change(Action action, Gate.Change change, Runnable work) {
        boolean unused =
                answer(
                        action,
                        change,
                        () -> {
                            work.run();
                            return true;
                        });
    }

    /** A change that has an answer. */
    <T> T answer(Action action, Gate.Change change, Supplier<T> work) {
        return gate.change(session, action, change, work);
    }
}
