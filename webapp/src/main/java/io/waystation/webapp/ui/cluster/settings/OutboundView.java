package io.waystation.webapp.ui.cluster.settings;

import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.router.Route;

import io.waystation.internal.tls.Pem;
import io.waystation.management.core.outbound.OutboundSettings;
import io.waystation.management.core.outbound.OutboundSettings.OutboundStatus;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;

import java.security.cert.X509Certificate;

/** Shows and configures the proxy and the company's CAs for connections to outside services. */
@Route(value = "outbound", layout = MainLayout.class)
public final class OutboundView extends LiveView<OutboundStatus> {
    private static final long serialVersionUID = 1;

    private final Paragraph proxy = new Paragraph();
    private final DataGrid<X509Certificate> authorities = new DataGrid<>();
    private String shown = "";

    public OutboundView() {
        super("outbound.title");
        action(
                OutboundSettings.CHANGE_OUTBOUND,
                "configure-outbound",
                () -> new OutboundForm(this, fetch(operator())).open());
        proxy.setId("outbound-route");
        authorities.setId("outbound-trusted");
        authorities.text("outbound.subject", each -> each.getSubjectX500Principal().toString());
        authorities.text(
                "outbound.expires",
                each -> Formats.time(each.getNotAfter().toInstant().toEpochMilli()));
        authorities.whenEmpty("outbound.noAuthorities");
        add(
                new H3(getTranslation("outbound.proxy")),
                proxy,
                new H3(getTranslation("outbound.trust")),
                new Paragraph(getTranslation("outbound.trust.help")),
                authorities);
    }

    @Override
    public OutboundStatus fetch(Operator operator) {
        return operator.feature(OutboundSettings.class).status();
    }

    @Override
    public void show(OutboundStatus status) {
        proxy.setText(
                status.proxy().isEmpty()
                        ? getTranslation("outbound.noProxy")
                        : getTranslation(
                                "outbound.route",
                                status.proxy(),
                                status.bypass().isEmpty() ? Formats.NONE : status.bypass()));
        if (!status.authorities().equals(shown)) {
            shown = status.authorities();
            authorities.setItems(Pem.certificates(shown));
        }
    }
}
