package io.waystation.webapp.ui.lifecycle.setup;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.OrderedList;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.TextArea;

import io.waystation.management.lifecycle.setup.JoinTokens;
import io.waystation.management.lifecycle.setup.NodeChoice;
import io.waystation.management.lifecycle.setup.NodeSetup;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.component.CopyButton;

import java.util.List;
import java.util.stream.Stream;

/** Creates a join token on request, and explains how a new node uses it. */
public final class JoinTokenPanel extends Div {
    private static final long serialVersionUID = 1;

    private final ConsoleView view;
    private final TextArea token = new TextArea(getTranslation("join.token"));
    private final Paragraph loopback = new Paragraph();

    private final CopyButton copy;
    private final Div created;
    private List<String> nodes = List.of();

    JoinTokenPanel(ConsoleView view) {
        this(view, "join");
    }

    private JoinTokenPanel(ConsoleView view, String lastStep) {
        this.view = view;
        token.setId("join-token");
        token.setReadOnly(true);
        token.setAutoselect(true);
        token.setMaxRows(2);
        token.setWidthFull();
        token.setHelperText(getTranslation("growth.tokenHelp"));
        loopback.setId("loopback");
        loopback.addClassName("problem");
        copy = new CopyButton(token);
        created = new Div(token, copy, loopback);
        created.setVisible(false);
        Button create = view.button("create-join-token", this::create);
        OrderedList steps = new OrderedList();
        steps.addClassName("steps");
        steps.getStyle().set("margin-bottom", ".5rem");
        Stream.of("install", "code", lastStep)
                .forEach(step -> steps.add(new ListItem(getTranslation("growth.how." + step))));
        add(steps, create, created);
    }

    /** Returns a panel that shows the token with which a new machine replaces a node. */
    public static JoinTokenPanel replacing(ConsoleView view, String joinToken) {
        JoinTokenPanel panel = new JoinTokenPanel(view, "replace");
        panel.show(joinToken);
        return panel;
    }

    private void create() {
        JoinTokens tokens = view.operator().feature(JoinTokens.class);
        show(tokens.create(JoinTokens.DEFAULT_MINUTES).joinToken());
    }

    private void show(String joinToken) {
        token.setValue(joinToken);
        NodeChoice own = view.operator().feature(NodeSetup.class).current();
        loopback.setText(getTranslation("growth.loopback", own.address()));
        loopback.setVisible(own.staysOnLoopback());
        copy.reset();
        created.setVisible(true);
    }

    /** Discards the token when the nodes change, because it lists the names that are in use. */
    void follow(List<String> current) {
        if (!current.equals(nodes)) {
            nodes = current;
            token.clear();
            created.setVisible(false);
        }
    }
}
