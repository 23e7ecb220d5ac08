package io.waystation.bridge.activemq;

/**
 * The subject of a line of the report.
 *
 * @param line counted from 1; 0 stands for the whole file
 * @param label the element with its name, and never a secret
 */
record Place(String file, int line, String label) {
    private static final int LABEL_CHARS_MAX = 120;

    Place {
        label = label.replaceAll("\\p{Cc}", "?");
        if (label.length() > LABEL_CHARS_MAX) {
            label = label.substring(0, LABEL_CHARS_MAX) + "...";
        }
    }
}
