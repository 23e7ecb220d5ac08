package io.waystation.management.service;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.alarm.SharedLimit;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.security.acl.ClientUsers;
import io.waystation.management.security.quota.StoredQuotas;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.wire.net.RemotingServer;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Warns before the node's file descriptors or the cluster's stored documents reach a limit.
 * Thread-safe.
 */
@Component(service = NodeAlarmSource.class)
public final class NodeLimits implements NodeAlarmSource {
    private static final SharedLimit DESCRIPTORS =
            new SharedLimit(
                    "file descriptors",
                    RemotingServer.descriptorsMax(),
                    "Close unused connections, or raise the limit (ulimit -n).");

    private final KeyValueCache store;
    private KeyValues.Version measured = KeyValues.EMPTY.version();
    private List<ReplicaAlarm> ofDocuments = List.of();

    @Activate
    public NodeLimits(@Reference NodeMetadata metadata) {
        store = metadata.store();
    }

    @Override
    public synchronized List<ReplicaAlarm> alarms() {
        KeyValues documents = store.image().documents();
        if (!documents.version().equals(measured)) {
            measured = documents.version();
            ofDocuments = measure(documents);
        }
        return Stream.concat(
                        DESCRIPTORS.alarm(RemotingServer.descriptorCount()).stream(),
                        ofDocuments.stream())
                .toList();
    }

    private static List<ReplicaAlarm> measure(KeyValues documents) {
        return Stream.of(
                        alarm("client users", ClientUsers.count(documents), ClientUsers.USERS_MAX),
                        alarm(
                                "quotas",
                                StoredQuotas.read(documents.values()).size(),
                                StoredQuotas.QUOTAS_MAX),
                        sizeAlarm("client users", documents, DocumentType.CLIENT_USER),
                        sizeAlarm("accounts", documents, DocumentType.ACCOUNT),
                        sizeAlarm("limited accounts", documents, DocumentType.LIMITED_ACCOUNT),
                        sizeAlarm("limited roles", documents, DocumentType.LIMITED_ROLE),
                        sizeAlarm("API tokens", documents, DocumentType.API_TOKEN),
                        sizeAlarm("console settings", documents, DocumentType.CONSOLE_SETTING))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<ReplicaAlarm> sizeAlarm(
            String subject, KeyValues documents, DocumentType type) {
        return alarm("bytes of " + subject, documents.usedBytes(type), type.capacityBytes());
    }

    private static Optional<ReplicaAlarm> alarm(String subject, long used, long max) {
        return new SharedLimit(subject, max, "Delete unused ones.").alarm(used);
    }
}
