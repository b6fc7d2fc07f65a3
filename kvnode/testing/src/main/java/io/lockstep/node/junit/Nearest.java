package io.lockstep.node.junit;

import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The class annotation that counts for a test: that of its own class, or else of the nearest class around it. The search
 * follows JUnit's contexts, since an inherited nested class runs within another class than the one that declares it.
 */
record Nearest(Class<?> annotated, Lockstep annotation) {
    static Optional<Nearest> to(ExtensionContext context) {
        return context.getTestClass()
                .flatMap(tests -> AnnotationSupport.findAnnotation(tests, Lockstep.class)
                        .map(annotation -> new Nearest(tests, annotation)))
                .or(() -> context.getParent().flatMap(Nearest::to));
    }
}
