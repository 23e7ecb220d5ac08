package io.waystation.webapp.ui;

import com.vaadin.flow.component.Tag;
import com.vaadin.flow.component.textfield.IntegerField;

/**
 * A field that keeps input such as 1.5, so that its {@link Form} can reject it. The browser's
 * element for integers would drop the point and send 15.
 */
@Tag("vaadin-number-field")
public final class WholeNumberField extends IntegerField {
    private static final long serialVersionUID = 1;

    public WholeNumberField() {
        setI18n(new IntegerFieldI18n().setBadInputErrorMessage(getTranslation("field.whole")));
    }

    public WholeNumberField(String label) {
        this();
        setLabel(label);
    }

    /** Returns whether the input is a whole number or nothing. Other input has no value either. */
    boolean isReadable() {
        return !isEmpty() || !getDefaultValidator().apply(null, null).isError();
    }
}
