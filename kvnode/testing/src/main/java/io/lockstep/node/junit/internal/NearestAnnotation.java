package io.lockstep.node.junit.internal;

import java.lang.annotation.Annotation;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The class annotation that applies to a test: that of its own class, or else of the nearest enclosing class. The
 * search follows JUnit's contexts, because an inherited nested class does not run within the class that declares it.
 */
record NearestAnnotation<A extends Annotation>(Class<?> annotated, A annotation) {
    static <A extends Annotation> Optional<NearestAnnotation<A>> to(ExtensionContext context, Class<A> type) {
        return context.getTestClass()
                .flatMap(tests -> AnnotationSupport.findAnnotation(tests, type)
                        .map(annotation -> new NearestAnnotation<>(tests, annotation)))
                .or(() -> context.getParent().flatMap(parent -> to(parent, type)));
    }
}
