package io.waystation.webapp;

/** All of them. */
final class Views {

    static final Class<?>[] ROUTES = {
        LoginView.class,
        SetupView.class,
        GuideView.class,
        WelcomeView.class,
        OverviewView.class,
        ChartsView.class,
        BrokerGroupsView.class,
        NodesView.class,
        ZonesView.class,
        SitesView.class,
        LogView.class,
        ConfigurationView.class,
        BackupsView.class,
        QuarantineView.class,
        TopicsView.class,
        GroupsView.class,
        MessagesView.class,
        JmsView.class,
        PluginsView.class,
        UsersView.class,
        ClientUsersView.class,
        SessionsView.class,
        ApiTokensView.class,
        AccountView.class,
        AuditView.class,
        SettingsView.class
    };

    private Views() {}
}
