package io.waystation.webapp.ui.component;

import com.vaadin.flow.component.AttachEvent;
import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.icon.VaadinIcon;

/** A button that copies the value or text of another component to the browser's clipboard. */
public final class CopyButton extends Button {
    private static final long serialVersionUID = 1;

    /**
     * Copies in the browser's own click handler, because browsers allow clipboard access only
     * there. A console on plain HTTP has no {@code navigator.clipboard}, and copies a selection.
     */
    private static final String SCRIPT =
            """
            this.onclick = async () => {
              const text = $0.value ?? $0.textContent;
              let isCopied = true;
              try {
                await navigator.clipboard.writeText(text);
              } catch (unavailable) {
                const area = document.createElement('textarea');
                area.value = text;
                area.style = 'position: fixed; opacity: 0';
                $0.after(area);
                area.select();
                isCopied = document.execCommand('copy');
                area.remove();
                this.focus();
              }
              this.dispatchEvent(new Event(isCopied ? 'copied' : 'copy-failed'));
            };
            """;

    private final Component source;

    public CopyButton(Component source) {
        this.source = source;
        setId("copy-" + source.getId().orElse("text"));
        setIcon(VaadinIcon.COPY_O.create());
        reset();
        getElement().addEventListener("copied", _ -> setText(getTranslation("copy.done")));
        getElement().addEventListener("copy-failed", _ -> setText(getTranslation("copy.failed")));
    }

    /** Removes the confirmation of an earlier copy. Call it when the source has changed. */
    public void reset() {
        setText(getTranslation("button.copy"));
    }

    @Override
    protected void onAttach(AttachEvent event) {
        super.onAttach(event);
        var _ = getElement().executeJs(SCRIPT, source.getElement());
    }
}
