package io.waystation.webapp.ui.lifecycle.setup;

import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.html.Pre;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;

import io.waystation.internal.tls.TlsPolicy;
import io.waystation.management.lifecycle.setup.AccessSetup;
import io.waystation.management.lifecycle.setup.NodeChoice;
import io.waystation.management.security.acl.AccessChoice;
import io.waystation.management.security.acl.ClientUsers;
import io.waystation.management.security.tls.TlsActions;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.component.CopyButton;

import java.util.UUID;

/**
 * Recommends enabling TLS and access control for a node that is reachable from the network, or that
 * the setup wizard makes so.
 */
final class SecurityProposal extends VerticalLayout {
    private static final long serialVersionUID = 1;

    private final Checkbox tls = new Checkbox(getTranslation("tls.propose"), true);
    private final Checkbox accessControl = new Checkbox(getTranslation("tls.proposeAccess"), true);
    private final String secretKey = UUID.randomUUID().toString();
    private final Pre keys =
            new Pre(ClientUsers.keysFile(AccessChoice.FIRST_ACCESS_KEY, secretKey).strip());
    private final CopyButton copyKeys;
    private boolean needsUser;

    SecurityProposal() {
        setPadding(false);
        setVisible(false);
        tls.setId("propose-tls");
        tls.setHelperText(getTranslation("tls.proposeHelp"));
        accessControl.setId("propose-access-control");

        keys.setId("first-keys");
        copyKeys = new CopyButton(keys);
        accessControl.addValueChangeListener(event -> showKeys());
        add(tls, accessControl, keys, copyKeys);
    }

    /**
     * Shows the recommendation if the new settings make the node reachable from the network, or if
     * it is so and nobody has chosen. It is not shown for a joining node, which inherits TLS and
     * access control from its cluster.
     */
    void update(Operator operator, NodeChoice before, NodeChoice desired) {
        setVisible(
                ((before.staysOnLoopback() && !desired.staysOnLoopback())
                                || operator.feature(AccessSetup.class).state().due())
                        && !desired.joins()
                        && operator.may(TlsActions.SET_TLS_MODE)
                        && operator.may(ClientUsers.SWITCH_ACCESS_CONTROL));
        needsUser = isVisible() && operator.feature(ClientUsers.class).list().isEmpty();
        showKeys();
    }

    private void showKeys() {
        keys.setVisible(needsUser && accessControl.getValue());
        copyKeys.setVisible(keys.isVisible());
        String help = accessControl.getValue() ? "tls.proposeKeys" : "clientUsers.offHelp";
        accessControl.setHelperText(
                needsUser || !accessControl.getValue() ? getTranslation(help) : "");
    }

    /**
     * Enables TLS if the user has selected it, and stores the choice of access. Must be called
     * before the node's settings are written, so that a failure never leaves a reachable node
     * unprotected.
     */
    void apply(Operator operator) {
        if (isVisible() && tls.getValue()) {
            operator.feature(TlsActions.class).setMode(TlsPolicy.ENFORCING.label());
        }
        if (isVisible()) {
            operator.feature(AccessSetup.class).choose(accessControl.getValue(), secretKey);
        }
    }
}
