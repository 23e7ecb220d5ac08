package io.waystation.webapp.ui.lifecycle.setup;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Pre;
import com.vaadin.flow.component.html.UnorderedList;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.router.Route;

import io.waystation.management.lifecycle.resilience.Finding;
import io.waystation.management.lifecycle.resilience.GrowthProgress;
import io.waystation.management.lifecycle.resilience.GrowthProgress.NodeProgress;
import io.waystation.management.lifecycle.resilience.GrowthProgress.Stage;
import io.waystation.management.lifecycle.resilience.Resilience;
import io.waystation.management.lifecycle.setup.JoinTokens;
import io.waystation.management.lifecycle.setup.NodeSetup;
import io.waystation.management.service.Operator;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.component.CopyButton;
import io.waystation.webapp.ui.lifecycle.resilience.RepairForm;
import io.waystation.webapp.ui.lifecycle.resilience.ResiliencePanel;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Guides an operator from one node to a cluster that survives the loss of any node. It shows the
 * progress, the next step, and the join token for a new node.
 */
@Route(value = AddNodeView.PATH, layout = MainLayout.class)
public final class AddNodeView extends LiveView<AddNodeView.Data> {
    static final String PATH = "add-node";

    private static final long serialVersionUID = 1;

    private final GrowthPanel progress = new GrowthPanel();
    private final Paragraph advice = new Paragraph();
    private final UnorderedList findings = new UnorderedList();
    private final Pre nameServers = new Pre();
    private final Div clients = new Div();
    private final ResiliencePanel check = new ResiliencePanel(this, 1);
    private final JoinTokenPanel token = new JoinTokenPanel(this);
    private final Panel joining = new Panel(getTranslation("growth.join"), token);
    private final JoinTokenList tokens = new JoinTokenList(this);
    private final AtomicBoolean isRepairing = new AtomicBoolean();
    private final Button createCluster = button("create-cluster", SetupWizardView::createCluster);
    private final Button repair =
            button(
                    "make-resilient",
                    () -> new RepairForm(this, "button.make-resilient", isRepairing).open());

    /**
     * The displayed data.
     *
     * @param nameServers the addresses for clients; empty until the cluster is resilient
     * @param wasRepairing whether a repair was running when the progress was read
     */
    public record Data(
            GrowthProgress progress,
            String nameServers,
            boolean wasRepairing,
            List<JoinTokens.Summary> tokens) {}

    public AddNodeView() {
        super("growth.title");
        advice.setId("next-step");
        nameServers.setId("name-servers");
        clients.add(nameServers, new CopyButton(nameServers));
        check.expandFindings();
        createCluster.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        repair.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        VerticalLayout content =
                new VerticalLayout(
                        new Panel(
                                getTranslation("growth.next"),
                                advice,
                                findings,
                                createCluster,
                                repair,
                                clients),
                        Panel.row(new Panel(getTranslation("growth.progress"), progress), joining),
                        tokens);
        content.setId("growth");
        content.setPadding(false);
        add(content);
    }

    /** Adds the button that opens this page to another view's action bar, for administrators. */
    public static void offerIn(ConsoleView view) {
        view.action(
                NodeSetup.INVITE_NODE,
                "add-node",
                () -> UI.getCurrent().navigate(AddNodeView.class));
    }

    @Override
    public Data fetch(Operator operator) {
        boolean wasRepairing = isRepairing.get();
        GrowthProgress growth = operator.feature(Resilience.class).growth();
        return new Data(
                growth,
                growth.stage() == Stage.RESILIENT ? operator.status().nameServers() : "",
                wasRepairing,
                operator.may(JoinTokens.SEE_JOIN_TOKENS)
                        ? operator.feature(JoinTokens.class).list()
                        : List.of());
    }

    @Override
    public void show(Data data) {
        GrowthProgress growth = data.progress();
        Stage stage =
                growth.stage() == Stage.REPAIR_DUE && (data.wasRepairing() || isRepairing.get())
                        ? Stage.CATCHING_UP
                        : growth.stage();
        progress.show(growth);
        tokens.show(data.tokens());
        advice.setText(getTranslation("growth.stage." + stage));
        showFindings(growth);
        nameServers.setText(data.nameServers());
        clients.setVisible(stage == Stage.RESILIENT);
        // The check polls while it is attached, even if it is hidden.
        if (stage != Stage.RESILIENT) {
            check.removeFromParent();
        } else if (check.getParent().isEmpty()) {
            clients.add(check);
        }
        boolean mayAdd = operator().may(NodeSetup.INVITE_NODE);
        createCluster.setVisible(stage == Stage.STANDALONE && mayAdd);
        repair.setVisible(stage == Stage.REPAIR_DUE && operator().may(Resilience.REPAIR_CLUSTER));
        joining.setVisible(mayAdd && stage != Stage.STANDALONE && stage != Stage.NO_CONTROLLER);
        if (stage != Stage.NO_CONTROLLER) {
            token.follow(growth.nodes().stream().map(NodeProgress::id).toList());
        }
    }

    private void showFindings(GrowthProgress growth) {
        findings.setVisible(growth.stage() == Stage.AT_RISK);
        findings.removeAll();
        for (Finding finding : growth.findings()) {
            findings.add(
                    new ListItem(
                            getTranslation(
                                    "resilience.finding." + finding.kind(),
                                    finding.group(),
                                    ErrorMessages.translate(Text.join(", ", finding.subjects())))));
        }
    }
}
