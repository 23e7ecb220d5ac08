package io.waystation.management.lifecycle.upgrade;

import io.waystation.controller.Configuration;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.admin.ConfigurationDocument;
import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.cluster.UpgradeChoice;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.Controller;
import io.waystation.spi.replication.GroupOptions;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The broker groups that still have the {@code minInSync=1} with which they started on one node.
 * The methods ask the controller, and block.
 */
record MinInSyncChoices(Controller controller, String user) implements ChoiceSource {
    @Override
    public List<UpgradeChoice> open() {
        return groupsWithOneCopy(group -> group.desiredMembers().size() > 1).stream()
                .map(group -> UpgradeChoice.ofMinInSync(group.group().value()))
                .toList();
    }

    @Override
    public boolean isSet(String key, String value) {
        return view().map(view -> view.state().configuration().values().get(key))
                .filter(value::equals)
                .isPresent();
    }

    @Override
    public void store(String key, String value) {
        long revision = controller.document(ConfigurationDocument::read).revision();
        Map<String, Optional<String>> change = Map.of(key, Optional.of(value));
        if (controller.document(document -> document.change(revision, user, change))
                instanceof ConfigurationDocument.Outcome.Conflict) {
            throw Reason.CONFLICT.because(
                    "CHOICE_NOT_STORED",
                    "The configuration changed while {0} was being stored. Repeat the command",
                    key);
        }
    }

    /** A group with one replica could have no other value, so nobody is asked about it. */
    void letSingleReplicasRise() {
        for (GroupRecord group : groupsWithOneCopy(each -> each.desiredMembers().size() == 1)) {
            store(Configuration.key(group.group(), GroupOptions.MIN_IN_SYNC), GroupOptions.AUTO);
        }
    }

    private List<GroupRecord> groupsWithOneCopy(Predicate<GroupRecord> condition) {
        return view().stream()
                .flatMap(view ->
                        view.state().groups().values().stream()
                                .filter(condition)
                                .filter(group -> acknowledgesAlone(view, group)))
                .toList();
    }

    /** The nodes' settings can differ, and a group of one replica may still change its strategy. */
    private static boolean acknowledgesAlone(ControllerView view, GroupRecord group) {
        return view.replicas().stream()
                .filter(replica -> replica.group().equals(group.group()))
                .anyMatch(replica ->
                        (group.desiredMembers().size() == 1
                                        || "sync"
                                                .equals(
                                                        replica.options()
                                                                .get(GroupOptions.STRATEGY)))
                                && "1".equals(replica.options().get(GroupOptions.MIN_IN_SYNC)));
    }

    /** The upgrade's status must be readable while the controller has no leader. */
    private Optional<ControllerView> view() {
        try {
            return controller.view();
        } catch (ManagementException _) {
            return Optional.empty();
        }
    }
}
