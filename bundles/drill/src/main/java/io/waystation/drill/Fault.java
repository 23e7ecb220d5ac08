package io.waystation.drill;

import java.util.Arrays;
import java.util.stream.Collectors;

/** A fault that a drill can inject into a cluster. */
public enum Fault {
    KILL("kill", "kill -9 of a master that is also the controller leader"),
    KILL_MASTER("kill-master", "kill -9 of a master that is not the controller leader"),
    KILL_SLAVE("kill-slave", "kill -9 of the node of a slave"),
    STOP("stop", "SIGTERM for the node of a group's master"),
    PAUSE("pause", "the node of a group's master is frozen for 5 s"),
    STALL("stall", "a master is paused for 0.3 s with all cores busy; no election may follow"),
    CUT("cut", "a master that is also the controller leader is partitioned for 5 s"),
    MUTE("mute", "like cut, for outgoing traffic only"),
    DEAF("deaf", "like cut, for incoming traffic only"),
    CUT_CONTROLLER("cut-controller", "like cut, only towards nodes without its groups"),
    FLAP("flap", "a master's connections fail and recover every 0.5 s for 10 s"),
    RESTART_ALL("restart-all", "kill -9 of all nodes, which are started again"),
    KILL_ZONE("kill-zone", "kill -9 of all nodes in the zone of a group's master"),
    SWITCHOVER("switchover", "the primary role moves to the other site"),
    SITE_KILL("site-kill", "kill -9 of all nodes of the primary site"),
    SITE_CUT("site-cut", "the primary site is cut off from the mirror and the witness"),
    LINK_CUT("link-cut", "the link between the sites is cut for 15 s: no failover may happen"),
    WITNESS_CUT("witness-cut", "the same between the primary site and the witness"),
    DISK_EMPTY("disk-empty", "a master's node is killed and returns with an empty disk"),
    DISK_ROLLBACK("disk-rollback", "all nodes are killed; a master's returns with an older disk"),
    DISK_COPY("disk-copy", "a master's node is killed and returns with a copy of another's disk"),
    DISK_DAMAGE("disk-damage", "a master's node is killed and returns with damaged messages");

    private final String cliName;
    private final String description;

    Fault(String cliName, String description) {
        this.cliName = cliName;
        this.description = description;
    }

    /** Returns the fault's name on the command line. */
    public String cliName() {
        return cliName;
    }

    /** Returns a description of the fault for users. */
    public String description() {
        return description;
    }

    /**
     * Returns whether the fault requires a disaster recovery setup with two sites and a witness
     * node.
     */
    public boolean isSiteFault() {
        return switch (this) {
            case SWITCHOVER, SITE_KILL, SITE_CUT, LINK_CUT, WITNESS_CUT -> true;
            default -> false;
        };
    }

    /** Returns whether the fault changes a node's disk. */
    public boolean isDiskFault() {
        return switch (this) {
            case DISK_EMPTY, DISK_ROLLBACK, DISK_COPY, DISK_DAMAGE -> true;
            default -> false;
        };
    }

    /** Returns whether the fault requires network links that can be partitioned. */
    public boolean isNetworkFault() {
        return switch (this) {
            case CUT, MUTE, DEAF, CUT_CONTROLLER, FLAP -> true;
            default -> false;
        };
    }

    /**
     * Returns the fault with the given command-line name.
     *
     * @throws IllegalArgumentException if there is no such fault
     */
    public static Fault of(String cliName) {
        return Arrays.stream(values())
                .filter(fault -> fault.cliName.equals(cliName))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "unknown fault '" + cliName + "'; expected one of " + cliNames()));
    }

    /** Returns the comma-separated command-line names of all faults, for error messages. */
    public static String cliNames() {
        return Arrays.stream(values()).map(Fault::cliName).collect(Collectors.joining(", "));
    }
}
