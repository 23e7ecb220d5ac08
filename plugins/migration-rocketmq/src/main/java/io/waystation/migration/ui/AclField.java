package io.waystation.migration.ui;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.component.upload.Upload;

import io.waystation.importer.AclReader;
import io.waystation.importer.LiteralYaml;
import io.waystation.webapp.input.FileReceiver;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;

/** Takes RocketMQ's ACL file. It shows only the name, because the file contains secret keys. */
final class AclField extends Div {
    private static final long serialVersionUID = 1;

    private final TextField chosen = MigrationForms.field(new TextField(), "acl");
    private String content = "";

    AclField() {
        Upload upload =
                new Upload(
                        new FileReceiver(
                                AclReader.UPLOAD_BYTES_MAX,
                                this::receive,
                                (_, e) -> refuse(ErrorMessages.text(this, e))));
        upload.setId("upload");
        upload.setUploadButton(new Button(getTranslation("migration.acl.choose")));
        upload.setDropLabel(new Span(getTranslation("migration.acl.drop")));
        upload.setMaxFiles(1);
        upload.setMaxFileSize(AclReader.UPLOAD_BYTES_MAX);
        upload.addFileRejectedListener(_ -> refuse(getTranslation("migration.acl.size")));
        upload.addAllFinishedListener(_ -> upload.clearFileList());
        chosen.setReadOnly(true);
        chosen.setWidthFull();
        add(chosen, upload);
    }

    private void receive(String name, byte[] file) {
        content = LiteralYaml.decode(file);
        if (content.isEmpty()) {
            refuse(getTranslation("migration.acl.size"));
            return;
        }
        chosen.setValue(ConsoleView.abbreviate(name));
        chosen.setInvalid(false);
    }

    private void refuse(String reason) {
        content = "";
        chosen.clear();
        ErrorMessages.show(chosen, reason);
    }

    /** Returns the file's text; empty if there is none. */
    String content() {
        return content;
    }
}
