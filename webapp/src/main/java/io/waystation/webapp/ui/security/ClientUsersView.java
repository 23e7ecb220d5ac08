package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.grid.GridVariant;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.Route;

import io.waystation.management.security.acl.AccessControl;
import io.waystation.management.security.acl.ClientUser;
import io.waystation.management.security.acl.ClientUsers;
import io.waystation.management.security.acl.NewClientUser;
import io.waystation.management.security.acl.SeenClient;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.component.CopyButton;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Manages client users, their keys and permissions, and access control. */
@Route(value = "client-users", layout = MainLayout.class)
public final class ClientUsersView extends ConsoleView {

    private static final long serialVersionUID = 1;

    /** Above this number of rows, a grid scrolls and loads only the visible ones. */
    static final int ROWS_WITHOUT_SCROLLING = 25;

    private static final int KEY_ROWS_MAX = 10;
    private static final List<String> TOPIC_PERMISSIONS = List.of("PUB|SUB", "PUB", "SUB", "DENY");
    private static final List<String> GROUP_PERMISSIONS = List.of("SUB", "DENY");
    private static final ClientUser BLANK_USER = new ClientUser("", false, Map.of(), Map.of());

    private final Paragraph state = new Paragraph();
    private final Rows<ClientUser> rows = new Rows<>(ClientUser::accessKey);
    private final DataGrid<ClientUser> users = new DataGrid<>(rows);
    private final KeyRotationPanel rotations = new KeyRotationPanel(this);
    private final DataGrid<SeenClient> clients = new DataGrid<>();
    private final Button allowAnonymous;

    public ClientUsersView() {
        super("clientUsers.title");
        state.setId("access-control");
        users.setId("client-users");
        users.whenEmpty("clientUsers.empty");
        users.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        users.addColumn(ClientUser::accessKey).setHeader(getTranslation("clientUsers.accessKey"));
        users.addColumn(user -> list(user, user.topics()))
                .setHeader(getTranslation("topics.title"));
        users.addColumn(user -> list(user, user.groups()))
                .setHeader(getTranslation("groups.title"));
        users.addColumn(user -> list(user, user.queues()))
                .setHeader(getTranslation("clientUsers.queues"));
        users.addColumn(user -> list(user, user.jmsTopics()))
                .setHeader(getTranslation("clientUsers.jmsTopics"));
        clients.setId("clients");
        clients.whenEmpty("clientUsers.noClients");
        clients.addColumn(SeenClient::id).setHeader(getTranslation("clientUsers.client"));
        clients.addColumn(SeenClient::address).setHeader(getTranslation("clientUsers.address"));
        clients.addColumn(SeenClient::accessKey).setHeader(getTranslation("clientUsers.accessKey"));
        clients.addColumn(client -> ErrorMessages.translate(client.refusal()))
                .setHeader(getTranslation("clientUsers.refusal"));
        autoSizeColumns(clients);
        addToBar(button("refresh", this::refresh));
        action(ClientUsers.ADD_CLIENT_USER, "add-client-user", this::addUser)
                .addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        action(ClientUsers.ADD_CLIENT_USERS, "add-client-users", this::addUsers);
        new RowActions<ClientUser>(this)
                .add(ClientUsers.CHANGE_CLIENT_USER, "change-client-user", this::changeUser)
                .add(ClientUsers.ROTATE_CLIENT_KEY, "rotate-client-key", this::rotate)
                .add(ClientUsers.REMOVE_CLIENT_USER, "remove-client-user", this::remove)
                .appendTo(users, rows);
        action(ClientUsers.ROTATE_CLIENT_KEY, "rotate-node-key", this::rotateNodeKey);
        action(ClientUsers.SWITCH_ACCESS_CONTROL, "switch-access-control", this::previewSwitch);
        allowAnonymous =
                action(ClientUsers.SWITCH_ACCESS_CONTROL, "allow-anonymous", this::allowAnonymous);
        add(state, users, rotations, new H3(getTranslation("clientUsers.clients")), clients);
    }

    private String list(ClientUser user, Map<String, String> permissions) {
        return user.administrator()
                ? getTranslation("clientUsers.everything")
                : permissions.entrySet().stream()
                        .map(entry ->
                                entry.getKey()
                                        + ": "
                                        + getTranslation("permission." + entry.getValue()))
                        .collect(Collectors.joining(", "));
    }

    /** The input fields for one client user. */
    private final class Fields {

        private final TextField accessKey = new TextField(getTranslation("clientUsers.accessKey"));
        private final Checkbox administrator =
                new Checkbox(getTranslation("clientUsers.administrator"));
        private final PermissionFields topics;
        private final PermissionFields groups;
        private final PermissionFields queues;
        private final PermissionFields jmsTopics;

        Fields(ClientUser user) {
            accessKey.setId("access-key");
            accessKey.setValue(user.accessKey());
            accessKey.setReadOnly(!user.accessKey().isEmpty());
            administrator.setId("administrator");
            administrator.setValue(user.administrator());
            topics =
                    new PermissionFields(
                            "topic",
                            getTranslation("topics.title"),
                            TOPIC_PERMISSIONS,
                            user.topics());
            groups =
                    new PermissionFields(
                            "group",
                            getTranslation("groups.title"),
                            GROUP_PERMISSIONS,
                            user.groups());
            queues =
                    new PermissionFields(
                            "queue",
                            getTranslation("clientUsers.queues"),
                            TOPIC_PERMISSIONS,
                            user.queues());
            jmsTopics =
                    new PermissionFields(
                            "jms-topic",
                            getTranslation("clientUsers.jmsTopics"),
                            TOPIC_PERMISSIONS,
                            user.jmsTopics());
        }

        Form form(String title) {
            return form(title, accessKey);
        }

        Form form(String title, Component names) {
            return new Form(ClientUsersView.this, title)
                    .wide()
                    .with(
                            names,
                            administrator,
                            topics,
                            groups,
                            new Paragraph(getTranslation("clientUsers.namesHelp")),
                            queues,
                            jmsTopics,
                            new Paragraph(getTranslation("clientUsers.jmsHelp")));
        }

        ClientUser user() {
            return user(accessKey.getValue().strip());
        }

        ClientUser user(String name) {
            return new ClientUser(
                    name,
                    administrator.getValue(),
                    topics.value(),
                    groups.value(),
                    queues.value(),
                    jmsTopics.value());
        }
    }

    private void addUser() {
        Fields fields = new Fields(BLANK_USER);
        fields.form(getTranslation("button.add-client-user"))
                .open(
                        "button.save",
                        () -> {
                            ClientUser user = fields.user();
                            show(
                                    user.accessKey(),
                                    operator().feature(ClientUsers.class).add(user, ""));
                        });
    }

    private void addUsers() {
        TextArea names = new TextArea(getTranslation("clientUsers.accessKeys"));
        names.setId("access-keys");
        names.setHelperText(getTranslation("clientUsers.accessKeysHelp", ClientUsers.BATCH_MAX));
        names.setMaxRows(KEY_ROWS_MAX);
        Fields fields = new Fields(BLANK_USER);
        fields.form(getTranslation("button.add-client-users"), names)
                .require(names)
                .open(
                        "button.save",
                        () -> {
                            List<NewClientUser> desired =
                                    ClientUsers.accessKeys(names.getValue()).stream()
                                            .map(name -> new NewClientUser(fields.user(name), ""))
                                            .toList();
                            show(operator().feature(ClientUsers.class).addAll(desired));
                        });
    }

    private void rotate(ClientUser user) {
        rotations.rotate(user.accessKey(), secretKey -> show(user.accessKey(), secretKey));
    }

    /** The nodes receive their new key themselves, so it is not shown. */
    private void rotateNodeKey() {
        rotations.rotate(ClientUsers.NODE_ACCESS_KEY, _ -> {});
    }

    private void show(List<NewClientUser> added) {
        showKeys(
                getTranslation("clientUsers.manyKeys", added.size()),
                added.stream()
                        .map(each -> each.user().accessKey() + "," + each.secretKey())
                        .collect(Collectors.joining("\n", "accessKey,secretKey\n", "")));
    }

    private void show(String accessKey, String secretKey) {
        showKeys(
                getTranslation("clientUsers.keys", accessKey),
                ClientUsers.keysFile(accessKey, secretKey).strip());
    }

    /** Displays new keys. Secret keys cannot be retrieved later. */
    private void showKeys(String title, String text) {
        TextArea keys = new TextArea();
        keys.setId("keys");
        keys.setValue(text);
        keys.setReadOnly(true);
        keys.setMaxRows(KEY_ROWS_MAX);
        new Form(this, title)
                .with(
                        keys,
                        new CopyButton(keys),
                        new Paragraph(getTranslation("clientUsers.keysHelp")))
                .show("button.close");
    }

    private void changeUser(ClientUser user) {
        Fields fields = new Fields(user);
        fields.form(user.accessKey())
                .open(
                        "button.save",
                        () -> operator().feature(ClientUsers.class).change(user, fields.user()));
    }

    private void remove(ClientUser user) {
        List<SeenClient> using =
                operator().feature(ClientUsers.class).accessControl().of(user.accessKey());
        confirm(
                "remove-client-user",
                getTranslation("clientUsers.remove", user.accessKey()),
                using.isEmpty()
                        ? getTranslation("clientUsers.unused")
                        : getTranslation("clientUsers.used", ids(using)),
                () -> {
                    operator().feature(ClientUsers.class).remove(user.accessKey());
                    refresh();
                });
    }

    private static String ids(List<SeenClient> clients) {
        return clients.stream().map(SeenClient::id).collect(Collectors.joining(", "));
    }

    private void previewSwitch() {
        AccessControl current = operator().feature(ClientUsers.class).accessControl();
        boolean isOn = !current.on();
        String title = isOn ? "clientUsers.switchOn" : "clientUsers.switchOff";
        Div preview = new Div();
        preview.setId("preview");
        preview.addClassName("narrow");
        consequences(current).map(Paragraph::new).forEach(preview::add);
        new Form(this, getTranslation(title))
                .with(preview)
                .open(title, () -> operator().feature(ClientUsers.class).switchAccessControl(isOn));
    }

    private void allowAnonymous() {
        new Form(this, getTranslation("button.allow-anonymous"))
                .with(new Paragraph(getTranslation("clientUsers.offHelp")))
                .open(
                        "button.allow-anonymous",
                        () -> operator().feature(ClientUsers.class).switchAccessControl(false));
    }

    private Stream<String> consequences(AccessControl current) {
        if (current.on()) {
            return Stream.of(getTranslation("clientUsers.offHelp"));
        }
        List<SeenClient> refused = current.refused();
        String summaryKey = refused.isEmpty() ? "clientUsers.nobodyRefused" : "clientUsers.refused";
        return Stream.concat(
                Stream.of(getTranslation("clientUsers.onHelp"), getTranslation(summaryKey)),
                refused.stream()
                        .map(client ->
                                "%s (%s): %s"
                                        .formatted(
                                                client.id(),
                                                client.address(),
                                                ErrorMessages.translate(client.refusal()))));
    }

    @Override
    public void refresh() {
        AccessControl current = operator().feature(ClientUsers.class).accessControl();
        String off = current.closed() ? "clientUsers.closed" : "clientUsers.off";
        state.setText(getTranslation(current.on() ? "clientUsers.on" : off));
        allowAnonymous.setVisible(!current.chosen());
        List<ClientUser> all = operator().feature(ClientUsers.class).list();
        users.setAllRowsVisible(all.size() <= ROWS_WITHOUT_SCROLLING);
        rows.show(all);
        rotations.refresh();
        clients.setItems(current.clients());
    }
}
