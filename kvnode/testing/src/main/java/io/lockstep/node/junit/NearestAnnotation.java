package io.lockstep.node.junit;

import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The class annotation that applies to a test: that of its own class, or else of the nearest enclosing class. The
 * search follows JUnit's contexts, because an inherited nested class does not run within the class that declares it.
 */
record NearestAnnotation(Class<?> annotated, Lockstep annotation) {
    static Optional<NearestAnnotation> to(ExtensionContext context) {
        return context.getTestClass()
                .flatMap(tests -> AnnotationSupport.findAnnotation(tests, Lockstep.class)
                        .map(annotation -> new NearestAnnotation(tests, annotation)))
                .or(() -> context.getParent().flatMap(NearestAnnotation::to));
    }
}
