package io.waystation.webapp.ui.security.certificate;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.upload.Upload;

import io.waystation.management.security.certificate.ClientCertificateActions;
import io.waystation.webapp.input.FileReceiver;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;

import java.nio.charset.StandardCharsets;

/** Takes a certificate or a revocation list as a file or as pasted text, whichever came last. */
final class PemField extends Div {
    private static final long serialVersionUID = 1;

    private final TextArea text = new TextArea(getTranslation("certificates.paste"));
    private final Span chosen = new Span();
    private byte[] file = new byte[0];

    PemField() {
        Upload upload =
                new Upload(
                        new FileReceiver(
                                ClientCertificateActions.FILE_BYTES_MAX,
                                this::receive,
                                (_, e) -> refuse(ErrorMessages.text(this, e))));
        upload.setId("upload");
        upload.setUploadButton(new Button(getTranslation("certificates.choose")));
        upload.setDropLabel(new Span(getTranslation("certificates.drop")));
        upload.setMaxFiles(1);
        upload.setMaxFileSize(ClientCertificateActions.FILE_BYTES_MAX);
        upload.addFileRejectedListener(_ -> refuse(getTranslation("certificates.tooLarge")));
        upload.addAllFinishedListener(_ -> upload.clearFileList());
        chosen.setId("chosen-file");
        text.setId("pem-text");
        text.setWidthFull();
        text.setMinRows(4);
        text.setMaxRows(8);
        text.addValueChangeListener(event -> {
            if (event.isFromClient()) {
                forgetFile();
            }
        });
        add(upload, chosen, text);
    }

    private void receive(String name, byte[] bytes) {
        file = bytes;
        text.clear();
        text.setInvalid(false);
        chosen.setText(getTranslation("certificates.chosen", ConsoleView.abbreviate(name)));
    }

    private void refuse(String reason) {
        forgetFile();
        ErrorMessages.show(text, reason);
    }

    private void forgetFile() {
        file = new byte[0];
        chosen.setText("");
    }

    byte[] content() {
        return file.length > 0 ? file : text.getValue().getBytes(StandardCharsets.UTF_8);
    }
}
