package io.waystation.broker.node;

import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupSink;
import io.waystation.internal.store.BackupSummary;
import io.waystation.internal.store.GroupBackups;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Backs up the groups of this node. */
final class HostedBackups implements GroupBackups {
    private final NodeGroups groups;
    private final int dutyPercent;

    HostedBackups(NodeGroups groups, int dutyPercent) {
        this.dutyPercent = dutyPercent;
        this.groups = groups;
    }

    @Override
    public Map<GroupName, String> strategies() {
        Map<GroupName, String> strategies = new TreeMap<>();
        groups.all()
                .forEach(group ->
                        strategies.put(group.options().group(), group.options().strategy()));
        return strategies;
    }

    @Override
    public BackupSummary backup(GroupName name, Path folder, BackupProgress progress) {
        return write(name, folder, null, progress);
    }

    @Override
    public BackupSummary backup(GroupName name, Path folder, Path base, BackupProgress progress) {
        return write(name, folder, base, progress);
    }

    @Override
    public BackupSink.Result backup(GroupName name, BackupSink sink, BackupProgress progress) {
        ReplicaMaintenance replica = replica(name);
        return replica.backup(sink, replica.throttled(progress, dutyPercent));
    }

    private BackupSummary write(
            GroupName name, Path directory, @Nullable Path base, BackupProgress progress) {
        ReplicaMaintenance replica = replica(name);
        return replica.backup(directory, base, replica.throttled(progress, dutyPercent));
    }

    private ReplicaMaintenance replica(GroupName name) {
        HostedGroup group = groups.find(name);
        Check.input(
                group != null,
                Text.of("GROUP_NOT_HOSTED", "This node has no replica of group {0}", name)
                        .at("group"));
        Broker broker = group == null ? null : group.broker();
        if (broker == null) {
            throw new WaystationException(
                    Category.RETRY, "Group " + name + " is not open at the moment");
        }
        return broker.maintenance();
    }
}
