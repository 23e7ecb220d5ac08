package io.waystation.launcher.config;

import io.waystation.launcher.home.Role;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/** Component configurations into which the settings go, each named by its PID. */
public enum ComponentPid {
    NODE("io.waystation.node", null),
    NAMESERVER("io.waystation.nameserver", Role.NAMESERVER),
    BROKER("io.waystation.broker", Role.BROKER),
    CONSOLE("io.waystation.console", Role.CONSOLE),
    CONTROLLER("io.waystation.controller", null),
    STORE("io.waystation.store", null),
    TRANSPORT("io.waystation.transport", null);

    private final String pid;
    private final Optional<Role> role;

    ComponentPid(String pid, @Nullable Role role) {
        this.pid = pid;
        this.role = Optional.ofNullable(role);
    }

    public String pid() {
        return pid;
    }

    /** The role without which this configuration is not made; empty when it is always made. */
    public Optional<Role> role() {
        return role;
    }
}
