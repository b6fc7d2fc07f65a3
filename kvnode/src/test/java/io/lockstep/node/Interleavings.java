package io.lockstep.node;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionResult;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Validate;
import org.jetbrains.lincheck.datastructures.verifier.Verifier;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Runs a few tasks in many interleavings, with Lincheck's model checker. A failed requirement or a deadlock fails the test,
 * with the steps that led to it. Lincheck tries the interleavings with the fewest thread switches first, and the same ones in
 * each run.
 *
 * <p>The tasks should be short, because each access to a shared field is a possible switch. {@link System#nanoTime} is constant
 * in them and in their set-up. Lincheck assumes sequential consistency, so it does not find a missing {@code volatile}.
 */
public final class Interleavings {
    private static final int INTERLEAVINGS = 200;

    /**
     * Lincheck takes a longer loop for a spin loop, and switches threads. It tries no switch after that one, so a loop over a
     * hash table in the set-up would leave it a single interleaving.
     */
    private static final int MAX_LOOP_ITERATIONS = 1_000;

    /** Lincheck creates its objects by reflection, so they reach this run only through static fields. */
    private static Supplier<Race> current;

    private static int explored;

    private Interleavings() {}

    /** What one thread does. */
    @FunctionalInterface
    public interface Task {
        void run() throws InterruptedException;
    }

    /** @param check runs once all tasks have ended */
    public record Race(Task[] tasks, Runnable check) {
        public Race then(Runnable finalCheck) {
            return new Race(tasks, finalCheck);
        }
    }

    public static Race inParallel(Task... tasks) {
        return new Race(tasks, () -> {});
    }

    /** Takes the place of AssertJ, whose code Lincheck would instrument and explore too. */
    public static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise);
        }
    }

    /** @param setUp creates all objects anew for each interleaving */
    public static void explore(Supplier<Race> setUp) {
        explore(List.of(), setUp);
    }

    /**
     * @param oneStep prefixes of the names of classes whose calls count as one step, so that their many steps do not use up
     *     the interleavings. Lincheck sees nothing within such a call, and the clock is real there
     */
    public static synchronized void explore(List<String> oneStep, Supplier<Race> setUp) {
        openJavaUtil();
        current = setUp;
        explored = 0;
        List<List<Actor>> threads = IntStream.range(0, setUp.get().tasks.length)
                .mapToObj(task -> List.of(new Actor(method("run", int.class), List.of(task))))
                .toList();
        List<Actor> first = List.of(new Actor(method("setUp"), List.of()));
        new ModelCheckingOptions()
                .addCustomScenario(new ExecutionScenario(first, threads, List.of(), null))
                .iterations(0)
                .invocationsPerIteration(INTERLEAVINGS)
                .loopIterationsBeforeThreadSwitch(MAX_LOOP_ITERATIONS)
                .loopBound(2 * MAX_LOOP_ITERATIONS)
                .addGuarantee(forClasses(name -> oneStep.stream().anyMatch(name::startsWith))
                        .allMethods()
                        .ignore())
                .verifier(InterleavingCounter.class)
                .check(Execution.class);
        require(explored == INTERLEAVINGS, "Lincheck has stopped after " + explored + " interleavings");
    }

    private static Method method(String name, Class<?>... parameters) {
        return ReflectionSupport.findMethod(Execution.class, name, parameters).orElseThrow();
    }

    /**
     * Lincheck 3.7 fails at a static field with a lambda of {@link java.util.Comparator}, unless it may use reflection there.
     * This does what {@code --add-opens} does, so that an IDE and {@code .ci/mutations} need no option.
     */
    private static void openJavaUtil() {
        Map<String, Set<Module>> opens = Map.of("java.util", Set.of(ModelCheckingOptions.class.getModule()));
        ByteBuddyAgent.install()
                .redefineModule(Object.class.getModule(), Set.of(), Map.of(), opens, Set.of(), Map.of());
    }

    /** Counts the interleavings. {@link Execution#check} judges them. */
    public static final class InterleavingCounter implements Verifier {
        public InterleavingCounter(Class<?> unusedSpecification) {}

        @Override
        public boolean verifyResults(ExecutionScenario scenario, ExecutionResult results) {
            explored++;
            return true;
        }
    }

    /** One interleaving. Lincheck creates it and calls its methods. */
    public static final class Execution {
        /** Lincheck instruments what this object refers to. Given as an argument, the test's code would run unchecked. */
        private final Supplier<Race> setUp = current;

        private Race race;

        /** Lincheck would take an exception for an ordinary result. It runs one thread at a time. */
        private Throwable failure;

        public void setUp() {
            try {
                race = setUp.get();
            } catch (RuntimeException | AssertionError e) {
                failure = e;
            }
        }

        public void run(int task) {
            try {
                if (race != null) {
                    race.tasks[task].run();
                }
            } catch (InterruptedException | RuntimeException | AssertionError e) {
                failure = e;
            }
        }

        @Validate
        public void check() {
            if (failure != null) {
                throw new AssertionError(failure);
            }
            race.check.run();
        }
    }
}
