package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.router.Route;

import io.waystation.management.core.auth.LimitedRole;
import io.waystation.management.core.auth.LimitedRoles;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;

import java.util.List;

/** Lists, creates, changes and deletes the limited roles. */
@Route(value = "roles", layout = MainLayout.class)
public final class RolesView extends ConsoleView {

    private static final long serialVersionUID = 1;

    private final Rows<LimitedRole> rows = new Rows<>(LimitedRole::name);

    public RolesView() {
        super("roles.title");
        DataGrid<LimitedRole> grid = new DataGrid<>(rows);
        grid.setId("roles");
        grid.whenEmpty("roles.empty");
        grid.text("roles.name", LimitedRole::name);
        grid.text("roles.level", role -> getTranslation("role." + role.level()));
        grid.text("roles.topics", role -> describe(role, role.topics()));
        grid.text("groups.title", role -> describe(role, role.groups()));
        grid.text("roles.readsBodies", role -> getTranslation(role.readsBodies() ? "yes" : "no"));
        action(LimitedRoles.PUT_ROLE, "create-role", () -> new RoleForm(this).create())
                .addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        new RowActions<LimitedRole>(this)
                .add(LimitedRoles.PUT_ROLE, "edit-role", role -> new RoleForm(this).edit(role))
                .add(
                        LimitedRoles.PUT_ROLE,
                        "role-webhook",
                        role -> new RoleWebHookForm(this, role.name()).open())
                .add(LimitedRoles.DELETE_ROLE, "delete-role", this::delete)
                .appendTo(grid, rows);
        add(grid);
    }

    static LimitedRoles roles() {
        return CurrentUser.operator().feature(LimitedRoles.class);
    }

    static List<String> names() {
        return roles().list().stream().map(LimitedRole::name).toList();
    }

    private String describe(LimitedRole role, List<String> patterns) {
        return role.wholeCluster()
                ? getTranslation("roles.wholeCluster")
                : Formats.orNone(abbreviate(String.join(", ", patterns)));
    }

    private void delete(LimitedRole role) {
        confirm(
                "delete-role",
                getTranslation("roles.delete", role.name()),
                getTranslation("roles.deleteHelp"),
                () -> {
                    roles().delete(role.name());
                    refresh();
                });
    }

    @Override
    public void refresh() {
        rows.show(roles().list());
    }
}
