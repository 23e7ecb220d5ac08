package io.waystation.webapp.ui.lifecycle.setup;

import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.router.Route;

import io.waystation.management.lifecycle.setup.NodeSetup;
import io.waystation.management.messaging.MessageDraft;
import io.waystation.management.messaging.Messages;
import io.waystation.management.messaging.onboarding.ClientAddress;
import io.waystation.management.service.Operator;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.lifecycle.resilience.ResiliencePanel;
import io.waystation.webapp.ui.messaging.onboarding.AddressPanel;
import io.waystation.webapp.ui.messaging.onboarding.OnboardingPanel;

import java.util.List;
import java.util.Map;

/**
 * The page shown after setup, with the addresses for clients, the form that connects an application
 * and a button that sends a test message.
 */
@Route(value = "welcome", layout = MainLayout.class)
public final class WelcomeView extends LiveView<WelcomeView.Data> {

    private static final long serialVersionUID = 1;

    private static final int REPAIRABLE_NODES = 3;
    private static final String TOPIC = "first-steps";
    private static final MessageDraft HELLO =
            new MessageDraft(TOPIC, "", List.of(), Map.of(), "Hello");

    record Data(Text refusal, List<ClientAddress> addresses) {}

    private final AddressPanel addresses = new AddressPanel();
    private final Paragraph sent = new Paragraph();

    private final Paragraph refused = new Paragraph();

    public WelcomeView() {
        super("welcome.title");

        sent.setId("sent");
        refused.setId("refused");
        refused.addClassName("problem");
        action(
                Messages.SEND_MESSAGE,
                "send-test",
                () ->
                        sent.setText(
                                getTranslation(
                                        "messages.sent",
                                        operator().feature(Messages.class).send(HELLO))));
        AddNodeView.offerIn(this);
        add(
                refused,
                new ResiliencePanel(this, REPAIRABLE_NODES),
                sent,
                addresses,
                new OnboardingPanel(this, "first-application", TOPIC));
    }

    @Override
    public Data fetch(Operator operator) {
        return new Data(operator.feature(NodeSetup.class).refusal(), AddressPanel.load(operator));
    }

    @Override
    public void show(Data data) {
        addresses.show(data.addresses);
        Text reason = data.refusal;
        refused.setText(getTranslation("guide.refused", ErrorMessages.translate(reason)));
        refused.setVisible(!reason.isEmpty());
    }
}
