package io.waystation.controller.node;

import io.waystation.internal.mastership.MastershipProvider;
import io.waystation.internal.mastership.NoController;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;

/**
 * Selects the mastership provider. A standalone node gets a no-op provider and runs no controller;
 * on a cluster node, this component enables {@link ControllerComponent}.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class MastershipComponent {

    /**
     * The node settings. Declarative Services maps {@code _} in a method name to {@code .} in the
     * key.
     */
    public @interface Settings {
        String[] cluster_nodes();
    }

    private final ComponentContext context;
    private final @Nullable ServiceRegistration<MastershipProvider> standaloneProvider;

    @Activate
    public MastershipComponent(Settings settings, ComponentContext context) {
        this.context = context;
        if (settings.cluster_nodes().length == 0) {

            standaloneProvider =
                    context.getBundleContext()
                            .registerService(MastershipProvider.class, NoController.INSTANCE, null);
        } else {
            standaloneProvider = null;
            context.enableComponent(ControllerComponent.class.getName());
        }
    }

    @Deactivate
    public void close() {
        if (standaloneProvider == null) {
            context.disableComponent(ControllerComponent.class.getName());
        } else {
            standaloneProvider.unregister();
        }
    }
}
