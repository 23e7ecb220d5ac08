package io.waystation.management;

/** What an account may do; each role may do what the ones before it may. */
public enum Role {
    /** Sees, and changes nothing. */
    VIEWER,
    /** Runs the cluster: topics, consumer groups, messages. */
    OPERATOR,
    /** Also says who may do what, and what code the nodes run. */
    ADMINISTRATOR;

    public boolean includes(Role least) {
        return compareTo(least) >= 0;
    }
}
