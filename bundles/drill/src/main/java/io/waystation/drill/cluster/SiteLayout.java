package io.waystation.drill.cluster;

import java.util.List;

/** The sites of a local cluster. A node's name starts with the letter of its site. */
public enum SiteLayout {
    /** Nodes n1, n2, and so on. */
    ONE,
    /** Linked sites with nodes a1… and b1…; a starts as the primary. */
    TWO,
    /** The same with the witness w. */
    TWO_AND_WITNESS;

    static final String WITNESS_NODE = "w";

    List<String> names() {
        return this == ONE ? List.of("n") : List.of("a", "b");
    }
}
