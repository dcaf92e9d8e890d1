package io.incumbent.quarkus;

import jakarta.enterprise.inject.Vetoed;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.ClassConfig;
import jakarta.enterprise.inject.build.compatible.spi.Enhancement;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.lang.model.declarations.DeclarationInfo;
import jakarta.inject.Named;

/** Adapts the beans to the application at build time. Only Quarkus calls this class. */
public final class IncumbentBuildExtension implements BuildCompatibleExtension {

    @Enhancement(types = Object.class, withSubtypes = true, withAnnotations = RequiresClass.class)
    public void removeUnavailableIntegration(ClassConfig bean) {
        var required = bean.info().annotation(RequiresClass.class).value().asString();
        if (Thread.currentThread().getContextClassLoader().getResource(required.replace('.', '/') + ".class") == null) {
            bean.addAnnotation(Vetoed.class);
        }
    }

    /** Quarkus removes a bean that nothing injects, unless it has a name. */
    @Enhancement(types = Object.class, withSubtypes = true, withAnnotations = LeaderOnly.class)
    public void keepBeanThatRunsOnElection(ClassConfig bean) {
        var type = bean.info();
        boolean runsOnElection =
                runsOnElection(type) || type.methods().stream().anyMatch(IncumbentBuildExtension::runsOnElection);
        if (runsOnElection && !type.hasAnnotation(Named.class)) {
            bean.addAnnotation(NamedLiteral.of(type.name().replace('.', '_')));
        }
    }

    private static boolean runsOnElection(DeclarationInfo declaration) {
        return declaration.hasAnnotation(LeaderOnly.class)
                && declaration
                        .annotation(LeaderOnly.class)
                        .member("runOnElection")
                        .asBoolean();
    }
}
