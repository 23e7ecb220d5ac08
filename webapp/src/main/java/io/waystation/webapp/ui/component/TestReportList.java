package io.waystation.webapp.ui.component;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.TestReport;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Status;

import java.util.function.Supplier;

/** Shows the steps of a {@link TestReport}, and names the one that failed. */
public final class TestReportList extends Div {
    private static final long serialVersionUID = 1;

    public TestReportList(String id) {
        setId(id);
        addClassName("test-report");
        getElement().setAttribute("role", "status");
    }

    /** Runs a test in the background and shows its result. Read the input fields beforehand. */
    public void run(ConsoleView view, Supplier<TestReport> test) {
        showOnly(new Paragraph(getTranslation("test.running")));
        TestReport[] report = new TestReport[1];
        view.inBackground(
                () -> report[0] = test.get(),
                () -> show(report[0]),
                problem -> showOnly(new Paragraph(Status.ERROR.badge(problem))));
    }

    public void show(TestReport report) {
        Span verdict =
                report.passed()
                        ? Status.OK.badge(getTranslation("test.passed"))
                        : Status.ERROR.badge(
                                getTranslation("test.failed", label(report.failedStep())));
        showOnly(new Paragraph(verdict));
        for (TestReport.Step step : report.steps()) {
            Status status = step.passed() ? Status.OK : Status.ERROR;
            add(
                    new Div(
                            status.badge((step.passed() ? "✓ " : "✗ ") + label(step.name())),
                            new Span(" " + ErrorMessages.translate(step.detail()))));
        }
        getElement().executeJs("this.scrollIntoView({block: 'nearest'})");
    }

    private void showOnly(Paragraph paragraph) {
        removeAll();
        add(paragraph);
    }

    private String label(String step) {
        return getTranslation("step." + step);
    }
}
