package io.lockstep.leftovers;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toCollection;
import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedFields;
import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedMethods;
import static org.junit.platform.commons.support.AnnotationSupport.findRepeatableAnnotations;
import static org.junit.platform.commons.support.HierarchyTraversalMode.TOP_DOWN;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.platform.commons.support.ModifierSupport;

/**
 * Fails a test if something that it started outlives it.
 *
 * <p>A node must be closed when the test ends. A thread or a process gets a moment, because it reports its result
 * before it ends; the next test waits meanwhile.
 *
 * <p>A cluster that the tests of a class share starts threads at any time. So a class that ends something after its
 * last test is checked then, as is one whose tests run at the same time.
 */
public final class LeftoverCheck implements BeforeAllCallback, BeforeEachCallback {
    private static final long POLL_NANOS = 5_000_000;

    private final Duration timeToEnd;

    /** Guarded by this, for JUnit's threads. */
    private final ProcessFinder processes = new ProcessFinder();

    /** What ran before the first test, or has been reported. Guarded by this, for JUnit's threads. */
    private final Set<Leftover> known = running().collect(toCollection(HashSet::new));

    public LeftoverCheck() {
        this(Duration.ofSeconds(10));
    }

    LeftoverCheck(Duration timeToEnd) {
        this.timeToEnd = timeToEnd;
    }

    @Override
    public void beforeAll(ExtensionContext testClass) {
        if (!isInSharingClass(testClass)) {
            checkAtEndOf(testClass);
        }
    }

    @Override
    public void beforeEach(ExtensionContext test) {
        if (!isInSharingClass(test) && test.getExecutionMode() == ExecutionMode.SAME_THREAD) {
            checkAtEndOf(test);
        }
    }

    /** JUnit closes a store in reverse order, so other extensions have closed their resources before the check. */
    private void checkAtEndOf(ExtensionContext context) {
        AutoCloseable check = this::check;
        context.getStore(ExtensionContext.Namespace.create(this)).put(context.getUniqueId(), check);
    }

    private static boolean isInSharingClass(ExtensionContext context) {
        return context.getParent()
                .filter(parent ->
                        parent.getTestClass().filter(LeftoverCheck::shares).isPresent() || isInSharingClass(parent))
                .isPresent();
    }

    private static boolean shares(Class<?> type) {
        return Stream.of(
                        findAnnotatedMethods(type, AfterAll.class, TOP_DOWN),
                        findAnnotatedMethods(type, AfterParameterizedClassInvocation.class, TOP_DOWN),
                        findAnnotatedFields(type, RegisterExtension.class, ModifierSupport::isStatic),
                        findRepeatableAnnotations(type, ExtendWith.class))
                .anyMatch(found -> !found.isEmpty());
    }

    synchronized void check() {
        List<Leftover> nodes = unknown(Leftover.OpenNode.all());
        long deadlineNanos = System.nanoTime() + timeToEnd.toNanos();
        List<Leftover> left = unknown(running());
        while (!left.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
            LockSupport.parkNanos(POLL_NANOS);
            left = unknown(running());
        }
        known.addAll(left);
        List<Leftover> reported = nodes.isEmpty() ? left : nodes;
        if (!reported.isEmpty()) {
            throw new AssertionError(reported.stream()
                    .map(Leftover::toString)
                    .collect(joining("\n  ", "the test must end what it starts, but left behind\n  ", "")));
        }
    }

    private Stream<Leftover> running() {
        return Stream.of(
                        Leftover.OpenNode.all(),
                        Leftover.LiveThread.all(),
                        processes.find().stream().<Leftover>map(Leftover.LiveProcess::new))
                .flatMap(each -> each);
    }

    private List<Leftover> unknown(Stream<Leftover> running) {
        return running.filter(one -> !known.contains(one)).toList();
    }
}
