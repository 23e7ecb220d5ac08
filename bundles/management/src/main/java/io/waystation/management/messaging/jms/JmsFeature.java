package io.waystation.management.messaging.jms;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Resource;
import io.waystation.management.core.auth.SessionContext;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.feature.UserServices;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;
import io.waystation.management.monitoring.alert.ClusterSettings;
import io.waystation.management.monitoring.metrics.HistoryStore;
import io.waystation.management.security.acl.NodeAccess;

import java.util.List;

/** JMS destinations with their policies and routes. */
public final class JmsFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(
                JmsManagement.class,
                JmsBrowser.class,
                JmsSchedule.class,
                JmsApi.class,
                JmsPolicies.class,
                JmsMessageRoutes.class);
    }

    @Override
    public List<String> securityDocuments() {
        return List.of(Setting.JMS_LINK_ROLE.key());
    }

    @Override
    public void start(NodeServices node) {

        node.perUser(
                JmsManagement.class,
                user ->
                        new JmsManagement(
                                user.get(ActionContext.class),
                                user.get(Cluster.class),
                                user.get(HistoryStore.class).traffic().jms(),
                                new LinkRights(
                                        user.get(NodeAccess.class)::rules, () -> mayLink(user))));
    }

    private static boolean mayLink(UserServices user) {
        // A link would let a limited user read a topic through a destination, or the reverse.
        Action link = JmsManagement.PUT_JMS_DESTINATION.revealingBodies();
        if (!user.get(ActionContext.class).permitted(link).test(Resource.CLUSTER)) {
            return false;
        }
        return Setting.JMS_LINK_ROLE.effectiveIn(user.get(KeyValueCache.class)).equals("operator")
                || user.get(SessionContext.class).may(ClusterSettings.CHANGE_SETTINGS);
    }
}
