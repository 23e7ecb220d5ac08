package io.waystation.webapp.ui.messaging.onboarding;

import com.vaadin.flow.router.Route;

import io.waystation.management.messaging.onboarding.ClientAddress;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;

import java.util.List;

/** The page that connects a new application. */
@Route(value = "applications/new", layout = MainLayout.class)
public final class OnboardingView extends LiveView<List<ClientAddress>> {
    private static final long serialVersionUID = 1;

    private final AddressPanel addresses = new AddressPanel();

    public OnboardingView() {
        super("onboarding.title");
        add(addresses, new OnboardingPanel(this, "", ""));
    }

    @Override
    public List<ClientAddress> fetch(Operator operator) {
        return AddressPanel.load(operator);
    }

    @Override
    public void show(List<ClientAddress> data) {
        addresses.show(data);
    }
}
