package io.waystation.drill.cluster;

import java.util.List;

/** The sites of a local cluster. A node's name starts with the letter of its site. */
public enum SiteLayout {
    /** One site, with nodes n1, n2, and so on. */
    ONE,
    /**
     * Two sites with a disaster recovery link, and nodes a1, a2, … and b1, b2, …. Site a starts as
     * the primary.
     */
    TWO,
    /**
     * Two sites with a disaster recovery link, and the witness node w, which arbitrates site
     * failovers.
     */
    TWO_AND_WITNESS;

    static final String WITNESS_NODE = "w";

    List<String> names() {
        return this == ONE ? List.of("n") : List.of("a", "b");
    }
}
