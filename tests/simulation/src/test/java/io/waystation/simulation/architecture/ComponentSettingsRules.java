package io.waystation.simulation.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;

import io.waystation.internal.settings.catalog.SettingsCatalog;

/**
 * Checks that each component's settings annotation refers only to settings that the catalog
 * declares, and defines no default values. A misspelt annotation element would silently read as 0
 * or null, and a default in the annotation could diverge from the one in the catalog.
 */
final class ComponentSettingsRules {

    @ArchTest
    static final ArchRule componentsReadOnlyDeclaredSettings =
            methods()
                    .that()
                    .areDeclaredInClassesThat()
                    .areAnnotations()
                    .and()
                    .areDeclaredInClassesThat()
                    .haveSimpleNameEndingWith("Settings")
                    .and()
                    .doNotHaveName("data_folder")
                    .should(
                            ArchCondition.from(
                                    DescribedPredicate.describe(
                                            "name a declared setting and have no default",
                                            ComponentSettingsRules::readsADeclaredSetting)));

    private static boolean readsADeclaredSetting(JavaMethod element) {
        return element.getDefaultValue().isEmpty()
                && SettingsCatalog.find(element.getName().replace('_', '.')).isPresent();
    }
}
