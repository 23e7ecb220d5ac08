package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.Route;

import io.waystation.management.core.auth.ApiToken;
import io.waystation.management.core.auth.ApiTokens;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.component.CopyButton;

/** Lists, creates and revokes API tokens. */
@Route(value = "tokens", layout = MainLayout.class)
public final class ApiTokensView extends ConsoleView {
    private static final long serialVersionUID = 1;

    private final Rows<ApiToken> rows = new Rows<>(ApiToken::name);
    private final DataGrid<ApiToken> grid = new DataGrid<>(rows);

    public ApiTokensView() {
        super("tokens.title");
        grid.setId("tokens");
        grid.whenEmpty("tokens.empty");
        grid.addColumn(ApiToken::name).setHeader(getTranslation("tokens.name"));
        grid.addColumn(token -> GrantFields.describe(this, token.grant()))
                .setHeader(getTranslation("users.role"));
        grid.addColumn(ApiToken::createdBy).setHeader(getTranslation("tokens.createdBy"));
        grid.addColumn(token -> Formats.time(token.createdMs()))
                .setHeader(getTranslation("tokens.created"));
        action(ApiTokens.CREATE_API_TOKEN, "create-token", this::create)
                .addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        new RowActions<ApiToken>(this)
                .add(ApiTokens.REVOKE_API_TOKEN, "revoke-token", this::revoke)
                .appendTo(grid, rows);
        add(grid);
    }

    private void create() {
        TextField name = new TextField(getTranslation("tokens.name"));
        name.setId("token-name");
        GrantFields role = GrantFields.forToken();
        new Form(this, getTranslation("button.create-token"))
                .with(name, role)
                .open(
                        "button.save",
                        () ->
                                show(
                                        operator()
                                                .feature(ApiTokens.class)
                                                .create(name.getValue().strip(), role.value())));
    }

    private void show(String secret) {
        TextArea field = new TextArea();
        field.setId("token-secret");
        field.setValue(secret);
        field.setReadOnly(true);
        new Form(this, getTranslation("tokens.title"))
                .with(
                        field,
                        new CopyButton(field),
                        new Paragraph(getTranslation("tokens.secretHelp")))
                .show("button.close");
    }

    private void revoke(ApiToken token) {
        confirm(
                "revoke-token",
                getTranslation("tokens.revoke", token.name()),
                getTranslation("tokens.revokeHelp"),
                () -> {
                    operator().feature(ApiTokens.class).revoke(token.name());
                    refresh();
                });
    }

    @Override
    public void refresh() {
        rows.show(operator().feature(ApiTokens.class).list());
    }
}
