package io.lockstep.node.rpc.auth;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.protobuf.ByteString;
import io.lockstep.api.auth.User;
import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.state.auth.AuthEvent;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.Principal;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Random tokens without content. Every member knows the user of each token, because log-ins go through the log. Only
 * the tokens' hashes are kept, and only in memory. A member forgets a token when it has not seen it for a while, when
 * the user is deleted or gets a new password, and on restart. A lock is needed because event loops read while the apply
 * thread adds.
 */
public final class SimpleTokens implements AuthTokenProvider {
    /**
     * Above this number the user with the most tokens loses its least recently used one. Each takes 220 bytes, so a
     * small member lowers the number for all.
     */
    static final int MAX_TOKENS = 100_000;

    private static final int LETTERS = 24;
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private final SecureRandom random = new SecureRandom();
    private final long idleNanos;
    private final LongSupplier nanoTime;
    private final Supplier<MemberHeaps> heaps;
    /** The tokens by hash, least recently used first. Guarded by itself. */
    private final Map<ByteString, Known> byHash = new LinkedHashMap<>(16, 0.75f, true);

    /** The same tokens in the same order, for each user that has any. Guarded by {@link #byHash}. */
    private final Map<String, Set<ByteString>> byUser = new HashMap<>();

    /** Each log-in brings its own copy of the name, which may be long. */
    private final Interner<String> names = Interners.newWeakInterner();

    private static final class Known {
        private final AuthEvent.LoggedIn in;
        private long shownNanos;

        Known(AuthEvent.LoggedIn in, long shownNanos) {
            this.in = in;
            this.shownNanos = shownNanos;
        }

        /**
         * Whether the token still belongs to this user. The user may just have been deleted and created again under the
         * same name, while the event that drops the token has not arrived yet.
         */
        boolean isOf(@Nullable User user) {
            return user != null && user.getPassword().equals(in.password());
        }
    }

    /** @param hash the only form of the token that goes into the log */
    public record NewToken(String text, ByteString hash) {
        @Override
        public String toString() {
            return "NewToken";
        }
    }

    public SimpleTokens(Duration idle, LongSupplier nanoTime, Supplier<MemberHeaps> heaps) {
        this.heaps = heaps;
        this.idleNanos = idle.toNanos();
        this.nanoTime = nanoTime;
    }

    /** Generates a new random token in the same format as etcd's. */
    public NewToken generate() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < LETTERS; i++) {
            text.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
        }
        text.append('.').append(random.nextInt(1_000_000));
        return new NewToken(text.toString(), hash(text.toString()));
    }

    private static ByteString hash(String token) {
        return ByteString.copyFrom(Sha256.of(token.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public @Nullable Principal principal(String token, Permissions now) {
        ByteString hash = hash(token);
        synchronized (byHash) {
            Known known = byHash.get(hash);
            long nowNanos = nanoTime.getAsLong();
            if (known == null || nowNanos - known.shownNanos > idleNanos || !known.isOf(now.user(known.in.user()))) {
                return null;
            }
            known.shownNanos = nowNanos;
            Set<ByteString> own = tokensOf(known.in.user());
            own.remove(hash);
            own.add(known.in.tokenHash());
            return new Principal(known.in.user(), now.revision());
        }
    }

    @Override
    public void onEvent(AuthEvent event) {
        synchronized (byHash) {
            if (event instanceof AuthEvent.LoggedIn in) {
                dropIdle();
                // After a small member has joined, the table shrinks by one token with each log-in.
                int limit = heaps.get().reduced(MAX_TOKENS);
                for (int dropped = 0; dropped < 2 && byHash.size() >= limit; dropped++) {
                    drop(Collections.max(byUser.values(), Comparator.comparingInt(Set::size))
                            .iterator()
                            .next());
                }
                var kept = new AuthEvent.LoggedIn(names.intern(in.user()), in.tokenHash(), in.password());
                tokensOf(kept.user()).add(in.tokenHash());
                byHash.put(in.tokenHash(), new Known(kept, nanoTime.getAsLong()));
            } else if (event instanceof AuthEvent.UserTokensRevoked ended) {
                tokensOf(ended.user()).forEach(byHash::remove);
                byUser.remove(ended.user());
            } else {
                byHash.clear();
                byUser.clear();
            }
        }
    }

    private void dropIdle() {
        long nowNanos = nanoTime.getAsLong();
        while (!byHash.isEmpty()) {
            Known oldest = byHash.values().iterator().next();
            if (nowNanos - oldest.shownNanos <= idleNanos) {
                return;
            }
            drop(oldest.in.tokenHash());
        }
    }

    private void drop(ByteString hash) {
        Known known = byHash.remove(hash);
        if (known != null) {
            byUser.computeIfPresent(known.in.user(), (user, own) -> own.remove(hash) && own.isEmpty() ? null : own);
        }
    }

    private Set<ByteString> tokensOf(String user) {
        return byUser.computeIfAbsent(user, name -> new LinkedHashSet<>());
    }

    int size() {
        synchronized (byHash) {
            return byHash.size();
        }
    }
}
