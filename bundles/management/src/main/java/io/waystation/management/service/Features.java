package io.waystation.management.service;

import io.waystation.controller.KeyValues;
import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.cluster.NodesApi;
import io.waystation.management.cluster.Voters;
import io.waystation.management.cluster.Zones;
import io.waystation.management.cluster.config.ClusterConfiguration;
import io.waystation.management.cluster.config.ConfigurationApi;
import io.waystation.management.cluster.event.EventFeature;
import io.waystation.management.cluster.plugin.rollout.PluginFeature;
import io.waystation.management.cluster.settings.EffectiveSettings;
import io.waystation.management.cluster.settings.ExternalNameServers;
import io.waystation.management.cluster.settings.GroupSettings;
import io.waystation.management.cluster.settings.NodeSettings;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.operation.OperationsFeature;
import io.waystation.management.core.outbound.OutboundSettings;
import io.waystation.management.lifecycle.balancer.LoadBalancer;
import io.waystation.management.lifecycle.resilience.ResilienceFeature;
import io.waystation.management.lifecycle.setup.AccessSetup;
import io.waystation.management.lifecycle.setup.JoinTokens;
import io.waystation.management.lifecycle.setup.NodeReplacement;
import io.waystation.management.lifecycle.setup.NodeSetup;
import io.waystation.management.lifecycle.setup.NodeSetupApi;
import io.waystation.management.lifecycle.topology.TopologyFeature;
import io.waystation.management.lifecycle.upgrade.UpgradeFeature;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.ConsumerGroupsApi;
import io.waystation.management.messaging.Messages;
import io.waystation.management.messaging.MessagesApi;
import io.waystation.management.messaging.QueueHeads;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.TopicsApi;
import io.waystation.management.messaging.browse.BulkResend;
import io.waystation.management.messaging.browse.DeadLetters;
import io.waystation.management.messaging.browse.MessageBrowser;
import io.waystation.management.messaging.definitions.Definitions;
import io.waystation.management.messaging.jms.JmsFeature;
import io.waystation.management.messaging.onboarding.ClientAddresses;
import io.waystation.management.messaging.onboarding.ExamplePrograms;
import io.waystation.management.messaging.onboarding.Onboarding;
import io.waystation.management.messaging.quarantine.QuarantineFeature;
import io.waystation.management.messaging.retention.OpenTransactions;
import io.waystation.management.messaging.retention.RetentionActions;
import io.waystation.management.messaging.retention.ScheduledMessages;
import io.waystation.management.messaging.retention.StorageUsage;
import io.waystation.management.messaging.retention.TopicRemovals;
import io.waystation.management.messaging.retention.TopicRetentionActions;
import io.waystation.management.messaging.summary.Summaries;
import io.waystation.management.messaging.trace.Traces;
import io.waystation.management.messaging.undelete.DeletedObjects;
import io.waystation.management.monitoring.alert.AlertFeature;
import io.waystation.management.monitoring.diagnostics.Diagnostics;
import io.waystation.management.recovery.backup.BackupFeature;
import io.waystation.management.recovery.restore.RestoreFeature;
import io.waystation.management.recovery.site.SiteFeature;
import io.waystation.management.security.acl.ClientAccessFeature;
import io.waystation.management.security.connection.Connections;
import io.waystation.management.security.secrets.RotationFeature;
import io.waystation.management.security.secrets.SecretsFeature;
import io.waystation.management.security.syslog.SyslogFeature;
import io.waystation.management.security.tls.TlsActions;

import java.util.List;

/** The features of the management service. */
public final class Features {
    /** In the order of their start. They stop in the reverse order. */
    static final List<ManagementFeature> ALL =
            List.of(
                    new CoreFeature(),
                    new ClientAccessFeature(),
                    new TransferFeature(),
                    new SignInFeature(),
                    new SecretsFeature(),
                    new SyslogFeature(),
                    new AlertFeature(),
                    new SamplingFeature(),
                    new OperationsFeature(),
                    new RotationFeature(),
                    new BackupFeature(),
                    new ClusterBackupFeature(),
                    new RestoreFeature(),
                    new QuarantineFeature(),
                    new TopologyFeature(),
                    new SiteFeature(),
                    new EventFeature(),
                    new ResilienceFeature(),
                    new PluginFeature(),
                    new JmsFeature(),
                    ManagementFeature.of(LoadBalancer.class),
                    ManagementFeature.of(BrokerGroups.class, Voters.class),
                    ManagementFeature.of(Nodes.class, Zones.class, NodesApi.class),
                    ManagementFeature.of(
                            NodeSetup.class,
                            NodeSetupApi.class,
                            AccessSetup.class,
                            JoinTokens.class,
                            NodeReplacement.class),
                    ManagementFeature.of(ClusterConfiguration.class, ConfigurationApi.class),
                    ManagementFeature.of(
                            NodeSettings.class, GroupSettings.class, EffectiveSettings.class),
                    new UpgradeFeature(),
                    ManagementFeature.of(Diagnostics.class),
                    ManagementFeature.of(TlsActions.class),
                    ManagementFeature.of(OutboundSettings.class),
                    ManagementFeature.of(Connections.class),
                    ManagementFeature.of(Topics.class, TopicsApi.class),
                    ManagementFeature.of(ConsumerGroups.class, ConsumerGroupsApi.class),
                    ManagementFeature.of(QueueHeads.class),
                    ManagementFeature.of(
                            Onboarding.class,
                            ExamplePrograms.class,
                            ClientAddresses.class,
                            ExternalNameServers.class),
                    ManagementFeature.of(Messages.class, MessagesApi.class),
                    ManagementFeature.of(MessageBrowser.class, BulkResend.class, DeadLetters.class),
                    ManagementFeature.of(Traces.class),
                    ManagementFeature.of(
                            RetentionActions.class,
                            TopicRetentionActions.class,
                            ScheduledMessages.class,
                            OpenTransactions.class,
                            TopicRemovals.class),
                    ManagementFeature.of(StorageUsage.class, Summaries.class),
                    ManagementFeature.of(DeletedObjects.class),
                    ManagementFeature.of(Definitions.class));

    private Features() {}

    /** Returns the classes that declare actions or HTTP routes. */
    public static List<Class<?>> endpoints() {
        return ALL.stream().flatMap(feature -> feature.endpoints().stream()).toList();
    }

    static List<String> securityDocuments() {
        return ALL.stream().flatMap(feature -> feature.securityDocuments().stream()).toList();
    }

    static boolean haveBackgroundWork(KeyValues documents) {
        return ALL.stream().anyMatch(feature -> feature.hasBackgroundWork(documents));
    }
}
