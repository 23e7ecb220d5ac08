package io.waystation.controller.node;

import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.mastership.MastershipProvider;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;

/**
 * Where a node is alone, offers a mastership in which nothing is ever decided, and starts nothing;
 * where it is not, has {@link ControllerComponent} do it.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class MastershipComponent {

    /** Of the node; DS turns {@code _} into {@code .}. */
    public @interface Settings {
        String[] cluster_nodes();
    }

    private final ComponentContext context;
    private final @Nullable ServiceRegistration<MastershipProvider> alone;

    @Activate
    public MastershipComponent(Settings settings, ComponentContext context) {
        this.context = context;
        if (settings.cluster_nodes().length == 0) {
            MastershipProvider nobody = (group, identity, logEnd, options) -> Mastership.NONE;
            alone =
                    context.getBundleContext()
                            .registerService(MastershipProvider.class, nobody, null);
        } else {
            alone = null;
            context.enableComponent(ControllerComponent.class.getName());
        }
    }

    @Deactivate
    public void close() {
        if (alone == null) {
            context.disableComponent(ControllerComponent.class.getName());
        } else {
            alone.unregister();
        }
    }
}
