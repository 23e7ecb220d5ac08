package io.waystation.management.lifecycle.upgrade;

import io.waystation.internal.cluster.UpgradeChoice;
import io.waystation.management.recovery.site.LocalSite;

import java.util.List;

/** The choices among the settings of two sites. */
record SiteChoices(LocalSite site) implements ChoiceSource {
    @Override
    public List<UpgradeChoice> open() {
        return site.configuration().upgradeChoices();
    }

    @Override
    public boolean isSet(String key, String value) {
        return value.equals(site.configuration().settings().get(key));
    }

    @Override
    public void store(String key, String value) {
        site.choose(key, value);
    }
}
