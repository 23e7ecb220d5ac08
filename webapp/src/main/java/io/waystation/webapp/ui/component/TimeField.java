package io.waystation.webapp.ui.component;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.datepicker.DatePicker;
import com.vaadin.flow.component.datetimepicker.DateTimePicker;

import io.waystation.webapp.ui.Formats;

import java.text.DateFormatSymbols;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Locale;

/** A date and time input in the browser's time zone. The label shows the zone. */
public final class TimeField extends DateTimePicker {
    private static final long serialVersionUID = 1;

    public TimeField(String id, String labelKey) {
        setId(id);
        setAutoOpen(false);
        setLabel(getTranslation(labelKey) + " (" + Formats.zone().getId() + ")");
        setStep(Duration.ofSeconds(1));
        setDatePlaceholder("yyyy-mm-dd");
        setTimePlaceholder("hh:mm:ss");
        DateFormatSymbols names = DateFormatSymbols.getInstance(UI.getCurrent().getLocale());
        setDatePickerI18n(
                new DatePicker.DatePickerI18n()
                        .setDateFormat("yyyy-MM-dd")
                        .setMonthNames(List.of(names.getMonths()).subList(0, 12))
                        .setWeekdays(List.of(names.getWeekdays()).subList(1, 8))
                        .setWeekdaysShort(List.of(names.getShortWeekdays()).subList(1, 8))
                        .setToday(getTranslation("field.today"))
                        .setCancel(getTranslation("button.cancel")));
        setErrorMessage(getTranslation("field.time"));
        // The UK locale selects the 24-hour clock, which all displayed times use.
        setLocale(Locale.UK);
    }

    /** Returns the value in epoch milliseconds, or 0 if the field is empty. */
    public long epochMs() {
        return isEmpty() ? 0 : getValue().atZone(Formats.zone()).toInstant().toEpochMilli();
    }

    /** Sets the value from a text of epoch milliseconds. Any other text empties the field. */
    public void setEpochMs(String text) {
        setValue(
                text.matches("\\d{1,14}")
                        ? LocalDateTime.ofInstant(
                                Instant.ofEpochMilli(Long.parseLong(text)), Formats.zone())
                        : null);
    }
}
