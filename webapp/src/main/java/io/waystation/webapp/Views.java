package io.waystation.webapp;

import static io.waystation.webapp.ui.Menu.detail;
import static io.waystation.webapp.ui.Menu.entry;
import static io.waystation.webapp.ui.Menu.tab;

import com.vaadin.flow.component.icon.VaadinIcon;

import io.waystation.management.Role;
import io.waystation.webapp.ui.Menu;
import io.waystation.webapp.ui.cluster.BrokerGroupView;
import io.waystation.webapp.ui.cluster.BrokerGroupsView;
import io.waystation.webapp.ui.cluster.NodeView;
import io.waystation.webapp.ui.cluster.NodesView;
import io.waystation.webapp.ui.cluster.OperationsView;
import io.waystation.webapp.ui.cluster.PluginsView;
import io.waystation.webapp.ui.cluster.ZonesView;
import io.waystation.webapp.ui.cluster.settings.DefinitionsView;
import io.waystation.webapp.ui.cluster.settings.EffectiveSettingsView;
import io.waystation.webapp.ui.cluster.settings.GroupSettingsView;
import io.waystation.webapp.ui.cluster.settings.HistoryView;
import io.waystation.webapp.ui.cluster.settings.NodeSettingsView;
import io.waystation.webapp.ui.cluster.settings.OutboundView;
import io.waystation.webapp.ui.lifecycle.setup.AddNodeView;
import io.waystation.webapp.ui.lifecycle.setup.JoinView;
import io.waystation.webapp.ui.lifecycle.setup.LoginView;
import io.waystation.webapp.ui.lifecycle.setup.SetupView;
import io.waystation.webapp.ui.lifecycle.setup.SetupWizardView;
import io.waystation.webapp.ui.lifecycle.setup.WelcomeView;
import io.waystation.webapp.ui.lifecycle.upgrade.UpgradeView;
import io.waystation.webapp.ui.messaging.ConnectionsView;
import io.waystation.webapp.ui.messaging.GroupView;
import io.waystation.webapp.ui.messaging.GroupsView;
import io.waystation.webapp.ui.messaging.MessagesView;
import io.waystation.webapp.ui.messaging.QuotasView;
import io.waystation.webapp.ui.messaging.TopicPoliciesView;
import io.waystation.webapp.ui.messaging.TopicView;
import io.waystation.webapp.ui.messaging.TopicsView;
import io.waystation.webapp.ui.messaging.TransactionsView;
import io.waystation.webapp.ui.messaging.jms.JmsQueueView;
import io.waystation.webapp.ui.messaging.jms.JmsTopicView;
import io.waystation.webapp.ui.messaging.jms.JmsView;
import io.waystation.webapp.ui.messaging.onboarding.OnboardingView;
import io.waystation.webapp.ui.messaging.quarantine.QuarantineView;
import io.waystation.webapp.ui.monitoring.AlarmsView;
import io.waystation.webapp.ui.monitoring.ChartsView;
import io.waystation.webapp.ui.monitoring.EventsView;
import io.waystation.webapp.ui.monitoring.LogView;
import io.waystation.webapp.ui.monitoring.OverviewView;
import io.waystation.webapp.ui.monitoring.SettingsView;
import io.waystation.webapp.ui.monitoring.StorageView;
import io.waystation.webapp.ui.recovery.backup.BackupsView;
import io.waystation.webapp.ui.recovery.backup.RestoreView;
import io.waystation.webapp.ui.recovery.site.SitesView;
import io.waystation.webapp.ui.security.AccountView;
import io.waystation.webapp.ui.security.ApiTokensView;
import io.waystation.webapp.ui.security.AuditView;
import io.waystation.webapp.ui.security.ClientUsersView;
import io.waystation.webapp.ui.security.RolesView;
import io.waystation.webapp.ui.security.SecretsView;
import io.waystation.webapp.ui.security.SessionsView;
import io.waystation.webapp.ui.security.SignInView;
import io.waystation.webapp.ui.security.SyslogView;
import io.waystation.webapp.ui.security.TlsView;
import io.waystation.webapp.ui.security.UsersView;
import io.waystation.webapp.ui.security.certificate.ClientCertificatesView;

import java.util.List;
import java.util.stream.Stream;

/** All routed views, with their places in the menu and their pages of the manual. */
final class Views {

    private static final Menu.Entry OVERVIEW =
            entry(
                    "overview.title",
                    VaadinIcon.DASHBOARD,
                    tab(OverviewView.class, "overview.title", "start/console.md#health"),
                    tab(AlarmsView.class, "alarms.title", "tasks/monitoring.md#alarms").byName(),
                    tab(ChartsView.class, "charts.title", "reference/fields.md#chart-history"),
                    tab(OperationsView.class, "operations.title", "reference/long-operations.md"),
                    tab(EventsView.class, "events.title", "reference/fields.md#events"));

    private static final Menu.Entry TOPICS =
            entry(
                    "topics.title",
                    VaadinIcon.RECORDS,
                    tab(TopicsView.class, "topics.title", "tasks/topics.md").byName(),
                    detail(TopicView.class, "tasks/topics.md").byName(),
                    tab(
                            TopicPoliciesView.class,
                            "retention.title",
                            "tasks/retention.md#topic-policies"),
                    tab(StorageView.class, "storage.title", "tasks/retention.md#storage-use"));

    private static final Menu.Entry GROUPS =
            entry(
                    "groups.title",
                    VaadinIcon.GROUP,
                    tab(GroupsView.class, "groups.title", "tasks/console-messages.md").byName(),
                    detail(GroupView.class, "tasks/console-messages.md").byName());

    private static final Menu.Entry MESSAGES =
            entry(
                    "messages.title",
                    VaadinIcon.ENVELOPE_O,
                    tab(
                                    MessagesView.class,
                                    "messages.title",
                                    "tasks/console-messages.md#browse-messages")
                            .byName(),
                    tab(
                            TransactionsView.class,
                            "transactions.title",
                            "tasks/console-messages.md#resolve-open-transactions"));

    private static final Menu.Entry JMS =
            entry(
                    "jms.title",
                    VaadinIcon.EXCHANGE,
                    tab(JmsView.class, "jms.title", "tasks/jms-broker.md#management").byName(),
                    detail(JmsQueueView.class, "tasks/jms-broker.md#management").byName(),
                    detail(JmsTopicView.class, "tasks/jms-broker.md#management").byName());

    private static final Menu.Entry APPLICATIONS =
            entry(
                    "menu.applications",
                    VaadinIcon.CONNECT,
                    tab(
                            ConnectionsView.class,
                            "connections.title",
                            "tasks/troubleshooting.md#client-connections"),
                    tab(OnboardingView.class, "onboarding.title", "start/applications.md"),
                    detail(WelcomeView.class, "start/applications.md"),
                    tab(
                                    ClientUsersView.class,
                                    "clientUsers.title",
                                    "tasks/security.md#access-control")
                            .needs(Role.ADMINISTRATOR),
                    tab(QuotasView.class, "quotas.title", "tasks/quotas.md"));

    private static final Menu.Entry CLUSTER =
            entry(
                    "menu.cluster",
                    VaadinIcon.CLUSTER,
                    tab(NodesView.class, "nodes.title", "tasks/cluster.md"),
                    detail(NodeView.class, "tasks/maintenance.md"),
                    detail(NodeSettingsView.class, "tasks/settings.md#node-settings"),
                    detail(AddNodeView.class, "start/first-cluster.md#3-join-two-nodes"),
                    detail(SetupWizardView.class, "start/first-cluster.md#2-create-the-cluster")
                            .needs(Role.ADMINISTRATOR),
                    tab(BrokerGroupsView.class, "brokerGroups.title", "tasks/cluster.md"),
                    detail(BrokerGroupView.class, "tasks/maintenance.md#election-history"),
                    detail(
                            GroupSettingsView.class,
                            "reference/configuration.md#cluster-configuration"),
                    tab(ZonesView.class, "zones.title", "concepts/zones.md"),
                    tab(UpgradeView.class, "rolling.title", "tasks/upgrading.md"),
                    tab(PluginsView.class, "plugins.title", "tasks/plugins.md"),
                    tab(LogView.class, "log.title", "tasks/monitoring.md#support-bundle")
                            .needs(Role.OPERATOR));

    private static final Menu.Entry SITES =
            entry(
                    "sites.title",
                    VaadinIcon.GLOBE,
                    tab(SitesView.class, "sites.title", "tasks/disaster-recovery.md"));

    private static final Menu.Entry BACKUPS =
            entry(
                    "backups.title",
                    VaadinIcon.ARCHIVE,
                    tab(BackupsView.class, "backups.title", "tasks/backup.md"),
                    tab(RestoreView.class, "restore.title", "tasks/restore.md")
                            .needs(Role.ADMINISTRATOR),
                    tab(QuarantineView.class, "quarantine.title", "tasks/quarantine.md"));

    private static final Menu.Entry USERS =
            entry(
                    "users.title",
                    VaadinIcon.USER,
                    tab(UsersView.class, "users.title", "tasks/accounts.md#roles-and-sessions")
                            .needs(Role.ADMINISTRATOR),
                    tab(RolesView.class, "roles.title", "tasks/roles.md").needs(Role.ADMINISTRATOR),
                    tab(SignInView.class, "signIn.title", "tasks/sign-in.md")
                            .needs(Role.ADMINISTRATOR),
                    tab(ApiTokensView.class, "tokens.title", "tasks/accounts.md#api-tokens")
                            .needs(Role.ADMINISTRATOR),
                    tab(
                                    SessionsView.class,
                                    "sessions.title",
                                    "tasks/accounts.md#roles-and-sessions")
                            .needs(Role.ADMINISTRATOR));

    private static final Menu.Entry SECURITY =
            entry(
                    "menu.security",
                    VaadinIcon.LOCK,
                    tab(TlsView.class, "tls.title", "tasks/tls.md"),
                    tab(
                                    ClientCertificatesView.class,
                                    "certificates.title",
                                    "tasks/client-certificates.md")
                            .needs(Role.ADMINISTRATOR),
                    tab(SecretsView.class, "secrets.title", "tasks/secrets.md"),
                    tab(AuditView.class, "audit.title", "tasks/accounts.md#audit-log")
                            .needs(Role.ADMINISTRATOR),
                    tab(SyslogView.class, "syslog.title", "tasks/monitoring.md#audit-to-syslog")
                            .needs(Role.ADMINISTRATOR));

    private static final Menu.Entry SETTINGS =
            entry(
                    "settings.title",
                    VaadinIcon.COG,
                    tab(SettingsView.class, "menu.general", "tasks/settings.md")
                            .needs(Role.ADMINISTRATOR),
                    tab(
                                    OutboundView.class,
                                    "outbound.title",
                                    "tasks/reverse-proxy.md#outbound-connections")
                            .needs(Role.ADMINISTRATOR),
                    tab(
                            EffectiveSettingsView.class,
                            "configuration.tab.effective",
                            "reference/configuration.md#scopes"),
                    tab(
                            HistoryView.class,
                            "configuration.tab.history",
                            "reference/configuration.md#cluster-configuration"),
                    tab(
                            DefinitionsView.class,
                            "configuration.tab.definitions",
                            "tasks/definitions.md"));

    static final Menu MENU =
            new Menu(
                    List.of(
                            OVERVIEW,
                            TOPICS,
                            GROUPS,
                            MESSAGES,
                            JMS,
                            APPLICATIONS,
                            CLUSTER,
                            SITES,
                            BACKUPS,
                            USERS,
                            SECURITY,
                            SETTINGS),
                    List.of(detail(AccountView.class, "tasks/accounts.md#lost-password").byName()));

    private Views() {}

    static Class<?>[] routes() {
        return Stream.concat(
                        Stream.of(LoginView.class, SetupView.class, JoinView.class),
                        MENU.pages().map(Menu.Page::view))
                .toArray(Class<?>[]::new);
    }
}
