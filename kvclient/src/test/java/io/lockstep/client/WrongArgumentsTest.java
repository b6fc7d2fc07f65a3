package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.io.OutputStream;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a programmer reads after passing null, a huge value or the wrong port. */
@Lockstep
@Timeout(300)
final class WrongArgumentsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Map<Class<?>, Object> PRIMITIVES =
            Map.of(int.class, 1, long.class, 1L, double.class, 1.0, boolean.class, false);

    /** Programs written for a release may pass null for these, as method and parameter, because that has worked. */
    private static final Set<String> TOLERATED = Set.of(
            "callbackExecutor executor",
            "listener listener",
            "tls tls",
            "ofText read",
            "ofText write",
            "observeLeader ended",
            "peer name",
            "progress upTo",
            "range end",
            "withExistingKeys existingKeys",
            "withRule rule",
            "withSaver saver");

    private final KvClient client;
    private final List<Object> samples = new ArrayList<>();

    WrongArgumentsTest(EmbeddedCluster cluster) {
        client = KvClient.builder().endpoints(cluster.endpoints()).timeout(LONG).build();
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    @Test
    void value_aboveEitherLimit_namesTheMembersSetting() {
        for (int bytes : List.of(1_800_000, 3 << 20)) {
            assertThat(catchThrowable(() -> client.keys().put("k", "x".repeat(bytes)))
                            .toString())
                    .contains("--max-request-bytes", "1.5 MiB");
        }
    }

    @Test
    void transaction_withTooManySteps_namesTheLimitAndItsFlag() {
        Txn largest = Txn.of(Collections.nCopies(128, Op.get("k")));
        assertThat(client.keys().commit(largest).succeeded()).isTrue();

        Throwable refusal = catchThrowable(() -> client.keys().commit(largest.then(Op.get("k"))));

        assertThat(refusal).hasMessage("etcdserver: too many operations in txn request");
        assertThat(refusal.toString()).contains("--max-txn-ops", "to 128 by default");
    }

    @Test
    void peerPort_isNamedAsTheCause() {
        String peer = client.cluster()
                .members(Consistency.linearizable())
                .join()
                .getMembers(0)
                .getPeerURLs(0);
        try (KvClient wrong = KvClient.builder().endpoints(peer).timeout(LONG).build()) {
            assertThat(catchThrowable(() -> wrong.keys().get("k")).toString()).contains("may be a peer port");
            assertThat(catchThrowable(() -> wrong.keys().put("k", "v")).toString())
                    .contains("may be a peer port");
        }
    }

    @Test
    void endpoint_fromAnUnsetVariable_isNamed() {
        assertThat(catchThrowable(() -> KvClient.builder().endpoints((String) null)))
                .hasMessageContaining("endpoint is null");
    }

    @Test
    void everyPublicMethod_givenNull_namesTheArgument() throws Exception {
        addSamples();
        List<String> unnamed = new ArrayList<>();
        for (String file : Path.of("src/main/java/io/lockstep/client")
                .toFile()
                .list((folder, name) -> name.matches("\\w+\\.java"))) {
            for (Method method : publicMethods(Class.forName("io.lockstep.client." + file.replace(".java", "")))) {
                unnamed.addAll(unnamedArguments(method));
            }
        }

        assertThat(String.join("\n", unnamed)).isEmpty();
    }

    private static List<Method> publicMethods(Class<?> outer) {
        return Stream.concat(Stream.of(outer), Arrays.stream(outer.getDeclaredClasses()))
                .filter(type -> Modifier.isPublic(type.getModifiers()))
                .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
                .filter(method -> Modifier.isStatic(method.getModifiers())
                        || !method.getDeclaringClass().isInterface())
                .filter(method -> !method.getName().matches("equals|valueOf|applyTo")
                        && !method.toString().contains(".internal."))
                .toList();
    }

    private List<String> unnamedArguments(Method method) throws ReflectiveOperationException {
        List<String> unnamed = new ArrayList<>();
        for (int at = 0; at < method.getParameterCount(); at++) {
            Parameter parameter = method.getParameters()[at];
            if (isRequired(method, parameter)) {
                String said = messageForNull(method, at);
                // The last form is the JVM's own.
                if (!said.matches("NAME|the NAME is null|.* \"NAME\" is null".replace("NAME", parameter.getName()))) {
                    unnamed.add(method.getDeclaringClass().getName() + " " + method.getName()
                            + Arrays.toString(method.getParameters()) + " | " + parameter.getName() + " | " + said);
                }
            }
        }
        return unnamed;
    }

    private static boolean isRequired(Method method, Parameter parameter) {
        return !parameter.getType().isPrimitive()
                && parameter.getType() != Object.class // a codec decides which values it takes
                && !parameter.getAnnotatedType().isAnnotationPresent(Nullable.class)
                && !TOLERATED.contains(method.getName() + " " + parameter.getName());
    }

    private String messageForNull(Method method, int at) throws ReflectiveOperationException {
        Object receiver = Modifier.isStatic(method.getModifiers()) ? null : sample(method.getDeclaringClass());
        Object[] arguments = samples(method.getParameterTypes());
        arguments[at] = null;
        try {
            method.invoke(receiver, arguments);
            return "accepted";
        } catch (InvocationTargetException thrown) {
            return String.valueOf(thrown.getCause().getMessage());
        }
    }

    private void addSamples() throws Exception {
        Keyspace keys = client.keys();
        Lease lease = keys.openLease(LONG);
        WorkQueue queue = keys.queue("queue");
        queue.add("item");
        samples.addAll(List.of("a", ByteString.copyFromUtf8("a"), Duration.ofSeconds(1), Instant.EPOCH, Path.of("a")));
        samples.addAll(
                List.of(List.of(), Set.of(), Optional.empty(), TimeUnit.MILLISECONDS, OutputStream.nullOutputStream()));
        samples.addAll(List.of(client, client.raw(), client.auth(), client.cluster()));
        samples.addAll(List.of(client.leases(), client.elections(), client.maintenance(), client.sites()));
        samples.addAll(
                List.of(client.shares(), client.session(), client.endpoints().get(0), KvClient.builder()));
        samples.addAll(List.of(
                keys, keys.async(), lease, queue, queue.take(lease, LONG).orElseThrow()));
        samples.addAll(List.of(keys.mutex("m"), keys.latch("l"), keys.barrier("b", 1), keys.replica("r")));
        samples.addAll(List.of(keys.campaign("e", "me", lease, LONG), Codec.ofText(String::valueOf, text -> text)));
        samples.addAll(List.of(Compare.value("a"), Txn.of(), WatchOptions.key("a"), Consistency.stale()));
        samples.addAll(List.of(Compare.exists("a"), Compare.version("a"), Op.get("a")));
    }

    private Object[] samples(Class<?>[] types) throws ReflectiveOperationException {
        Object[] values = new Object[types.length];
        for (int at = 0; at < types.length; at++) {
            values[at] = sample(types[at]);
        }
        return values;
    }

    private Object sample(Class<?> type) throws ReflectiveOperationException {
        Optional<Object> known = samples.stream().filter(type::isInstance).findFirst();
        if (known.isPresent() || type.isPrimitive()) {
            return known.orElse(PRIMITIVES.get(type));
        } else if (type.isArray()) {
            return Array.newInstance(type.getComponentType(), 0);
        } else if (type.isEnum()) {
            return type.getEnumConstants()[0];
        } else if (type.isInterface()) {
            return Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {type}, (self, method, given) -> null);
        } else if (Message.class.isAssignableFrom(type)) {
            return type.getMethod("getDefaultInstance").invoke(null);
        } else if (type.isRecord()) {
            Class<?>[] parts = Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new);
            return type.getConstructor(parts).newInstance(samples(parts));
        }
        assertThat(type).as("addSamples needs an instance").hasPublicFields("DEFAULT");
        return type.getField("DEFAULT").get(null);
    }
}
