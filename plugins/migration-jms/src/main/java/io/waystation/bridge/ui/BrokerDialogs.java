package io.waystation.bridge.ui;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.component.upload.Upload;

import io.waystation.bridge.RemoteBrokers;
import io.waystation.bridge.config.RemoteBroker;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.PluginFile;
import io.waystation.webapp.input.FileReceiver;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The dialogs of a remote broker. */
record BrokerDialogs(ConsoleView view) {
    void add() {
        edit(new RemoteBroker("", "", "", "", "", Map.of(), "", Map.of()));
    }

    void edit(RemoteBroker broker) {
        boolean isNew = broker.name().isEmpty();
        Fields fields = new Fields(view);
        TextField name = fields.text("name", broker.name());
        name.setReadOnly(!isNew);
        TextField url = fields.explained("url", broker.url());
        TextField user = fields.text("user", broker.user());
        PasswordField password = new PasswordField(fields.label("password"));
        password.setId("password");
        password.setValue(broker.password());
        TextField classes = fields.explained("allowedClasses", broker.allowedClasses());
        TextField factory = fields.explained("factoryClass", broker.factoryClass());
        TextArea properties = new TextArea(fields.label("properties"));
        properties.setId("properties");
        properties.setHelperText(fields.label("propertiesHelp"));
        properties.setValue(
                broker.properties().entrySet().stream()
                        .map(Object::toString)
                        .collect(Collectors.joining("\n")));
        Set<String> taken =
                isNew
                        ? brokers().list().stream()
                                .map(RemoteBroker::name)
                                .collect(Collectors.toSet())
                        : Set.of();
        new Form(view, fields.label("broker"))
                .wide()
                .with(name, url, user, password, classes, factory, properties)
                .require(name)
                .check(name, () -> !taken.contains(name.getValue()), "bridges.nameTaken")
                .open(
                        "button.save",
                        () -> {
                            RemoteBroker saved =
                                    brokers()
                                            .put(
                                                    name.getValue(),
                                                    new RemoteBrokers.RemoteSettings(
                                                            url.getValue(),
                                                            user.getValue(),
                                                            password.getValue(),
                                                            factory.getValue(),
                                                            parse(properties.getValue()),
                                                            classes.getValue()));
                            if (isNew) {
                                files(saved);
                            }
                        });
    }

    private static Map<String, String> parse(String text) {
        Map<String, String> properties = new HashMap<>();
        for (String line : text.lines().filter(each -> !each.isBlank()).toList()) {
            String[] parts = line.split("=", 2);
            if (parts.length < 2 || properties.put(parts[0].strip(), parts[1].strip()) != null) {
                throw Reason.INVALID
                        .because(
                                "BRIDGE_PROPERTY_LINE",
                                "Write each property once, as name=value on a line of its own")
                        .at("properties");
            }
        }
        return properties;
    }

    void files(RemoteBroker broker) {
        Rows<String> rows = new Rows<>(file -> file);
        Consumer<RemoteBroker> show = latest -> rows.show(List.copyOf(latest.files().keySet()));
        DataGrid<String> grid = BridgesView.grid("files", rows, "bridges.noFiles");
        grid.text("bridges.name", file -> file);
        new RowActions<String>(view)
                .add(
                        RemoteBrokers.CHANGE_REMOTE_BROKER,
                        "bridge-delete",
                        file -> show.accept(brokers().deleteFile(broker.name(), file)))
                .appendTo(grid, rows);
        show.accept(broker);

        Div refusals = new Div();
        refusals.setId("upload-problem");
        BiConsumer<String, String> refuse =
                (file, reason) ->
                        refusals.add(
                                BridgesView.problem(ConsoleView.abbreviate(file) + ": " + reason));
        Upload upload =
                new Upload(
                        new FileReceiver(
                                PluginFile.BYTES_MAX,
                                (file, bytes) ->
                                        view.attempt(
                                                () ->
                                                        show.accept(
                                                                brokers()
                                                                        .upload(
                                                                                broker.name(),
                                                                                file,
                                                                                bytes)),
                                                e ->
                                                        refuse.accept(
                                                                file, ErrorMessages.text(view, e))),
                                (file, e) -> refuse.accept(file, ErrorMessages.text(view, e))));
        upload.setId("upload");
        // The field's tick means only that a file has arrived, so the grid alone lists finished
        // files.
        upload.getElement()
                .executeJs(
                        "this.addEventListener('upload-success', e => this.files ="
                                + " this.files.filter(file => file !== e.detail.file))");
        upload.setUploadButton(new Button(view.getTranslation("bridges.upload")));
        upload.setDropLabel(new Span(view.getTranslation("bridges.drop")));
        upload.setMaxFileSize(PluginFile.BYTES_MAX);
        upload.addFileRejectedListener(event ->
                refuse.accept(event.getFileName(), view.getTranslation("bridges.tooLarge")));
        new Form(view, view.getTranslation("bridges.filesOf", broker.name()))
                .wide()
                .with(
                        new Paragraph(view.getTranslation("bridges.filesHelp")),
                        upload,
                        refusals,
                        grid)
                .show("button.close");
    }

    void test(RemoteBroker broker) {
        Paragraph result = new Paragraph(view.getTranslation("bridges.connecting"));
        result.setId("test-result");
        new Form(view, broker.name()).with(result).show("button.close");
        RemoteBrokers brokers = brokers();
        AtomicReference<String> client = new AtomicReference<>("");
        view.inBackground(
                () -> client.set(brokers.test(broker.name()).client()),
                () -> result.setText(view.getTranslation("bridges.connected", client.get())),
                error -> {
                    result.setText(error);
                    result.addClassName("problem");
                });
    }

    void delete(RemoteBroker broker) {
        new Form(view, view.getTranslation("bridges.deleteBroker", broker.name()))
                .with(new Paragraph(view.getTranslation("bridges.deleteBrokerHelp")))
                .destructive()
                .open("button.bridge-delete", () -> brokers().delete(broker.name()));
    }

    private RemoteBrokers brokers() {
        return view.operator().feature(RemoteBrokers.class);
    }
}
