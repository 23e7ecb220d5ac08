package io.waystation.webapp.ui.lifecycle.setup;

import com.vaadin.flow.component.checkbox.CheckboxGroup;

import io.waystation.management.ManagementException;
import io.waystation.management.cluster.plugin.rollout.OptionalPlugins;
import io.waystation.management.messaging.onboarding.ClientAddress.Client;
import io.waystation.management.service.Operator;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks which clients will connect, and installs the plugins for their protocols. */
final class ProtocolChoice extends CheckboxGroup<Client> {
    private static final long serialVersionUID = 1;
    private static final List<Client> OFFERED =
            Stream.of(Client.values()).filter(Client::isChoice).toList();

    private transient Set<Client> installed = Set.of();

    ProtocolChoice() {
        setId("protocols");
        setLabel(getTranslation("guide.protocols"));
        setHelperText(getTranslation("guide.protocolsHelp"));
        setItemLabelGenerator(each -> getTranslation("addresses.client." + each));
    }

    /** Selects only what is installed already. The wizard removes no plugin. */
    void load(Operator operator) {
        installed =
                OFFERED.stream()
                        .filter(each -> isInstalled(operator, each))
                        .collect(Collectors.toSet());
        setItemEnabledProvider(each -> !installed.contains(each));
        setItems(OFFERED);
        setValue(installed);
    }

    /** Call it after the node is protected, because each plugin opens a port at once. */
    void apply(Operator operator) {
        for (Client client : OFFERED) {
            if (isVisible() && getValue().contains(client) && !installed.contains(client)) {
                install(operator, client);
            }
        }
    }

    /** A plugin that does not start stays installed, and the last page reports it. */
    private static void install(Operator operator, Client client) {
        try {
            var _ = operator.feature(OptionalPlugins.class).install(pluginOf(client));
        } catch (ManagementException e) {
            if (!isInstalled(operator, client)) {
                throw e;
            }
        }
    }

    private static boolean isInstalled(Operator operator, Client client) {
        return operator.feature(OptionalPlugins.class).list().stream()
                .anyMatch(each -> each.installed() && each.name().equals(pluginOf(client)));
    }

    private static String pluginOf(Client client) {
        return client.plugin().orElseThrow().symbolicName();
    }
}
