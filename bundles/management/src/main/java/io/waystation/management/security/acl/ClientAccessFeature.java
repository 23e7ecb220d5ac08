package io.waystation.management.security.acl;

import io.waystation.controller.DocumentType;
import io.waystation.internal.tls.NodeTls;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;
import io.waystation.management.security.certificate.ClientCertificateActions;
import io.waystation.management.security.certificate.StoredCertificates;
import io.waystation.management.security.certificate.TlsDisabledAlarm;
import io.waystation.management.security.quota.Quotas;
import io.waystation.management.security.quota.StoredQuotas;

import java.util.List;

/** Client users, their certificates and their quotas. */
public final class ClientAccessFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(
                ClientUsers.class,
                ClientUsersApi.class,
                ClientCertificateActions.class,
                Quotas.class);
    }

    @Override
    public List<String> securityDocuments() {
        return List.of(
                DocumentType.CLIENT_USER.key(),
                DocumentType.ACCESS_CONTROL.key(),
                StoredCertificates.PREFIX,
                StoredQuotas.PREFIX,
                Setting.GRPC_NAMESPACES.key(),
                Setting.SOFAMQ_SIGNATURE.key());
    }

    @Override
    public void start(NodeServices node) {

        NodeAccess access = node.get(NodeAccess.class);
        KeyValueCache store = node.get(KeyValueCache.class);
        NodeTls tls = node.get(NodeTls.class);
        access.clientAudit().attach(node.get(AuditStore.class));
        node.onStop(access.clientAudit()::detach);
        access.storeStartupRules();
        node.add(new AccessChoice(store, access));
        KeyUseSurvey.serve(node.get(NodeCalls.class), access);
        node.add(
                new ClientCertificateActions.Node(
                        store,
                        tls,
                        access,
                        NodeAccess::withNodeUser,
                        node.get(LocalNode.class).data()));
        node.alarms(new TlsDisabledAlarm(store::current, tls::isEnabled));
    }
}
