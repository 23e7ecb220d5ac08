package io.waystation.webapp.ui.messaging.jms;

import io.waystation.management.messaging.jms.EffectiveSetting;
import io.waystation.management.messaging.jms.JmsPolicy;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Formats;

/** The effective settings of one JMS destination, and where each value comes from. */
final class SettingTable extends JmsTable<EffectiveSetting> {

    SettingTable(ConsoleView view) {
        super(view, "settings", EffectiveSetting::setting);
        grid.text("jms.setting", each -> view.getTranslation("jms.setting." + each.setting()));
        grid.text("jms.name", EffectiveSetting::setting);
        grid.text("jms.value", each -> Formats.setting(each.setting(), each.value()));
        grid.text("jms.source", each -> source(view, each));
    }

    static String source(ConsoleView view, EffectiveSetting setting) {
        return setting.pattern().equals(JmsPolicy.DEFAULTS_PATTERN)
                ? view.getTranslation("jms.clusterDefaults")
                : view.getTranslation("jms.source." + setting.source(), setting.pattern());
    }
}
