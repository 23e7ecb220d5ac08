package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.textfield.Autocomplete;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.Route;

import io.waystation.management.Role;
import io.waystation.management.core.auth.Grant;
import io.waystation.management.core.auth.User;
import io.waystation.management.core.auth.Users;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;

/** Manages console users and their roles. */
@Route(value = "users", layout = MainLayout.class)
public final class UsersView extends ConsoleView {

    private static final long serialVersionUID = 1;

    private final Rows<User> rows = new Rows<>(User::name);
    private final DataGrid<User> grid = new DataGrid<>(rows);

    public UsersView() {
        super("users.title");
        grid.setId("users");
        grid.addColumn(User::name).setHeader(getTranslation("login.name"));
        grid.addColumn(user -> GrantFields.describe(this, user.grant()))
                .setHeader(getTranslation("users.role"));
        grid.badge(
                "users.state",
                user ->
                        user.isLocked()
                                ? Status.ERROR.badge(getTranslation("users.locked"))
                                : Status.OK.badge(getTranslation("users.active")));
        action(Users.ADD_USER, "add-user", this::addUser)
                .addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        new RowActions<User>(this)
                .add(Users.CHANGE_ROLE, "change-role", this::changeRole)
                .add(Users.RESET_PASSWORD, "reset-password", this::resetPassword)
                .add(Users.REMOVE_USER, "remove-user", this::remove)
                .appendTo(grid, rows);
        add(grid);
    }

    private void addUser() {
        TextField name = new TextField(getTranslation("login.name"));
        name.setId("user-name");
        PasswordField password = new PasswordField(getTranslation("login.password"));
        password.setId("user-password");
        GrantFields role = new GrantFields(Grant.of(Role.VIEWER));
        new Form(this, getTranslation("button.add-user"))
                .with(name, password, role)
                .require(name)
                .check(password, () -> password.getValue().length() >= 8, "field.password")
                .open(
                        "button.save",
                        () ->
                                operator()
                                        .feature(Users.class)
                                        .add(name.getValue(), role.value(), password.getValue()));
    }

    private void changeRole(User user) {
        GrantFields role = new GrantFields(user.grant());
        new Form(this, user.name())
                .with(role)
                .open(
                        "button.save",
                        () -> operator().feature(Users.class).changeRole(user, role.value()));
    }

    private void resetPassword(User user) {
        PasswordField password = new PasswordField(getTranslation("account.new"));
        password.setId("user-password");
        password.setAutocomplete(Autocomplete.NEW_PASSWORD);
        password.setHelperText(getTranslation("users.removeHelp"));
        new Form(this, user.name())
                .with(password)
                .open(
                        "button.reset-password",
                        () ->
                                operator()
                                        .feature(Users.class)
                                        .resetPassword(user.name(), password.getValue()));
    }

    private void remove(User user) {
        confirm(
                "remove-user",
                getTranslation("users.remove", user.name()),
                getTranslation("users.removeHelp"),
                () -> {
                    operator().feature(Users.class).remove(user.name());
                    refresh();
                });
    }

    @Override
    public void refresh() {
        rows.show(operator().feature(Users.class).list());
    }
}
