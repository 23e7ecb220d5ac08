package io.waystation.management.service;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.management.core.state.PeriodicRefresh;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;

/** Warns while every user of the machine can enter the node's data directory. Thread-safe. */
@Component(
        service = NodeAlarmSource.class,
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class DataExposure implements NodeAlarmSource {
    private static final Logger LOG = LoggerFactory.getLogger(DataExposure.class);

    private final Path data;
    private final PeriodicRefresh refresh;
    private volatile List<ReplicaAlarm> alarms = List.of();

    /** The node settings that this component reads. */
    public @interface Settings {
        String data_folder();
    }

    @Activate
    public DataExposure(Settings settings) {
        data = Path.of(settings.data_folder());
        refresh = new PeriodicRefresh("data-permissions", this::check);
        refresh.start();
    }

    private void check() {
        try {
            alarms = isOpenToOthers(data) ? List.of(alarm()) : List.of();
        } catch (IOException e) {
            LOG.debug("Failed to read the permissions of {}", data, e);
        }
    }

    private ReplicaAlarm alarm() {
        return new ReplicaAlarm(
                "DATA_READABLE",
                "",
                0,
                "Other users of this machine can read the messages in %s. Run: chmod 700 '%s'"
                        .formatted(data, data));
    }

    /**
     * Returns whether all users can enter a directory. That suffices to read its files, whose names
     * are predictable. A closed parent protects it, as the packages' home does. Access for the
     * group is taken as intended: Kubernetes grants it again whenever it mounts a volume with an
     * fsGroup.
     */
    static boolean isOpenToOthers(Path directory) throws IOException {
        for (Path path = directory.toRealPath(); path != null; path = path.getParent()) {
            if (!Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_EXECUTE)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        return alarms;
    }

    @Deactivate
    public void close() {
        refresh.close();
    }
}
