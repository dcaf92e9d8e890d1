package io.incumbent.quarkus;

import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Vetoed;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.ClassConfig;
import jakarta.enterprise.inject.build.compatible.spi.Enhancement;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.lang.model.declarations.ClassInfo;
import jakarta.enterprise.lang.model.declarations.DeclarationInfo;
import jakarta.inject.Named;
import java.util.HashSet;
import java.util.Set;

/** Adapts the beans to the application at build time. Only Quarkus calls this class. */
public final class IncumbentBuildExtension implements BuildCompatibleExtension {

    private final Set<String> electionClasses = new HashSet<>();

    @Enhancement(types = Object.class, withSubtypes = true, withAnnotations = RequiresClass.class)
    public void removeUnavailableIntegration(ClassConfig bean) {
        var required = bean.info().annotation(RequiresClass.class).value().asString();
        if (Thread.currentThread().getContextClassLoader().getResource(required.replace('.', '/') + ".class") == null) {
            bean.addAnnotation(Vetoed.class);
        }
    }

    @Priority(1)
    @Enhancement(types = Object.class, withSubtypes = true, withAnnotations = LeaderOnly.class)
    public void findClassThatRunsOnElection(ClassInfo type) {
        if (runsOnElection(type) || type.methods().stream().anyMatch(IncumbentBuildExtension::runsOnElection)) {
            electionClasses.add(type.name());
        }
    }

    /** Quarkus removes a bean that nothing injects, unless it has a name. */
    @Priority(2)
    @Enhancement(types = Object.class, withSubtypes = true)
    public void keepBeanThatRunsOnElection(ClassConfig bean) {
        var type = bean.info();
        if (!electionClasses.isEmpty() && inheritsElectionMethod(type) && !type.hasAnnotation(Named.class)) {
            bean.addAnnotation(NamedLiteral.of(type.name().replace('.', '_')));
        }
    }

    private boolean inheritsElectionMethod(ClassInfo type) {
        try {
            return electionClasses.contains(type.name())
                    || (type.superClass() != null && inheritsElectionMethod(type.superClassDeclaration()));
        } catch (RuntimeException e) {
            return false; // A library's class can extend one that is not on the class path.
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
