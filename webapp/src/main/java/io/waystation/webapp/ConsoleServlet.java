package io.waystation.webapp;

import com.vaadin.flow.function.DeploymentConfiguration;
import com.vaadin.flow.server.ServiceException;
import com.vaadin.flow.server.VaadinServlet;
import com.vaadin.flow.server.VaadinServletService;

import io.waystation.webapp.ui.CurrentUser;

import org.jspecify.annotations.Nullable;

import java.net.URL;

/** Finds the static files of what is embedded in the bundle. */
final class ConsoleServlet extends VaadinServlet {

    private static final long serialVersionUID = 1;

    @Override
    protected VaadinServletService createServletService(DeploymentConfiguration configuration)
            throws ServiceException {
        VaadinServletService service =
                new VaadinServletService(this, configuration) {
                    private static final long serialVersionUID = 1;

                    @Override
                    public @Nullable URL getStaticResource(String path) {
                        String name = path.startsWith("/") ? path.substring(1) : path;
                        return name.isEmpty()
                                ? null
                                : ConsoleServlet.class
                                        .getClassLoader()
                                        .getResource("META-INF/resources/" + name);
                    }
                };
        service.init();
        service.addSessionInitListener(CurrentUser::returnIfPossible);
        return service;
    }
}
