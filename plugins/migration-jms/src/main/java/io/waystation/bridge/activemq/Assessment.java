package io.waystation.bridge.activemq;

import io.waystation.spi.text.Text;

import java.util.List;

/**
 * What an import does, or would do. It contains no secret.
 *
 * @param items the fate of each element, by file and line
 * @param notes the changes to the cluster
 * @param obstacles the ways in which clients would gain access; empty if they were accepted
 * @param definitions the definitions file that the import applies
 */
public record Assessment(
        List<Item> items, List<Text> notes, List<Text> obstacles, String definitions) {

    /** The fate of an element, or of some of its attributes. */
    public record Item(String file, int line, String element, Result result, Text detail) {}

    /** How much of an element works in Waystation. */
    public enum Result {
        TAKEN_OVER,
        /** Waystation has a counterpart that behaves differently, or needs none. */
        DIFFERENT,
        /** Nothing of it is imported. */
        UNSUPPORTED
    }
}
