package io.waystation.webapp.ui.picture;

import com.vaadin.flow.dom.Element;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A CSS grid that is redrawn in place. An element with the same key is kept from one drawing to the
 * next, because a click on a link is lost if the link is replaced at the same time.
 */
final class Canvas {
    private final Element root;
    private final Map<String, Element> elements = new HashMap<>();
    private final Set<String> drawn = new HashSet<>();
    private final List<String> columns = new ArrayList<>();

    /** The grid lines around an element. Lines are numbered from 1. */
    record Area(int top, int left, int bottom, int right) {}

    Canvas(Element root) {
        this.root = root;
    }

    /** Appends a column of a CSS width, and returns the line at its right. */
    int addColumn(String width) {
        columns.add(width);
        return rightEdge();
    }

    int rightEdge() {
        return columns.size() + 1;
    }

    /** Draws a box in an area of the grid. */
    Element box(String key, String classNames, Area area) {
        Element box = element(root, key, "div", classNames);
        box.getStyle()
                .set(
                        "grid-area",
                        area.top + "/" + area.left + "/" + area.bottom + "/" + area.right);
        return box;
    }

    /** Draws a text within a box. */
    Element text(Element box, String key, String classNames, String text) {
        return element(box, key, "span", classNames).setText(text);
    }

    /** Draws a name within a box. It is a link unless the URL is empty. */
    void name(Element box, String key, String text, String url) {
        Element name = element(box, key, "a", "name").setText(text);
        if (url.isEmpty()) {
            name.removeAttribute("href");
        } else {
            name.setAttribute("href", url);
        }
    }

    private Element element(Element parent, String key, String tag, String classNames) {
        drawn.add(key);
        Element element = elements.computeIfAbsent(key, _ -> new Element(tag));
        if (element.getParent() == null) {
            parent.appendChild(element);
        }
        return classNames.equals(element.getAttribute("class"))
                ? element
                : element.setAttribute("class", classNames);
    }

    /** Completes a drawing, and removes what it did not include. */
    void finish() {
        root.getStyle().set("grid-template-columns", String.join(" ", columns));
        for (String key : Set.copyOf(elements.keySet())) {
            if (!drawn.contains(key)) {
                Objects.requireNonNull(elements.remove(key)).removeFromParent();
            }
        }
        drawn.clear();
        columns.clear();
    }
}
