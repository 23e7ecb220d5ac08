package io.waystation.webapp.ui.security.certificate;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.security.certificate.CertificateStep;
import io.waystation.management.security.certificate.CertificateTestResult;
import io.waystation.management.security.certificate.ClientCertificateActions;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Status;

/** The dialog that verifies a client certificate and shows the outcome of each step. */
final class CertificateTestForm {
    private final ConsoleView view;
    private final PemField certificate = new PemField();
    private final Div outcome = new Div();

    CertificateTestForm(ConsoleView view) {
        this.view = view;
        outcome.setId("test-result");
        outcome.getElement().setAttribute("role", "status");
    }

    void open() {
        new Form(view, view.getTranslation("button.test-certificate"))
                .wide()
                .with(
                        new Paragraph(view.getTranslation("certificates.testHelp")),
                        certificate,
                        view.button("run-certificate-test", this::run),
                        outcome)
                .show("button.close");
    }

    private void run() {
        outcome.removeAll();
        CertificateTestResult result =
                view.operator().feature(ClientCertificateActions.class).test(certificate.content());
        outcome.add(new Paragraph(summary(result)));
        Div steps = new Div();
        for (CertificateStep step : CertificateStep.values()) {
            boolean hasFailed = step.label().equals(result.failedStep());
            steps.add(
                    (hasFailed ? Status.ERROR : Status.OK).badge(stepName(step.label())),
                    new Span(" "));
            if (hasFailed) {
                break;
            }
        }
        outcome.add(steps);
        result.warnings()
                .forEach(warning -> outcome.add(new Paragraph(ErrorMessages.translate(warning))));
    }

    private String summary(CertificateTestResult result) {
        if (!result.accepted()) {
            return view.getTranslation(
                    "certificates.refused",
                    stepName(result.failedStep()),
                    ErrorMessages.translate(result.reason()));
        }
        return result.user().isEmpty()
                ? view.getTranslation("certificates.acceptedUnmapped", result.subject())
                : view.getTranslation("certificates.accepted", result.subject(), result.user());
    }

    private String stepName(String label) {
        return view.getTranslation("certificates.step." + label);
    }
}
