package io.lockstep.node.rpc.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.TestAdmission;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PasswordHasherTest {
    private static PasswordHasher.Caller later() {
        return new PasswordHasher.Caller(TestAdmission.newClient(), 20, System.nanoTime() + 60_000_000_000L);
    }

    private static boolean matches(PasswordHasher passwords, String password, String hash) {
        return passwords
                .matches("ann", password, ByteString.copyFromUtf8(hash), later())
                .join();
    }

    @Test
    void password_ofUpTo72Bytes_countsWhole() {
        try (PasswordHasher passwords = new PasswordHasher(4, TestAdmission.control())) {
            for (String password : List.of("p", "\u00e4\u00f6", "x".repeat(71), "x".repeat(72))) {
                String hash = passwords.hash(password, later()).join();
                assertThat(hash).startsWith("$2a$04$").hasSize(60);
                assertThat(matches(passwords, password, hash)).isTrue();
                assertThat(matches(passwords, password + "y", hash)).isFalse();
            }
            String hash = passwords.hash("x".repeat(71) + "y", later()).join();
            assertThat(matches(passwords, "x".repeat(72), hash)).isFalse();
            assertThatThrownBy(() -> passwords.hash("x".repeat(73), later()).join())
                    .hasMessageContaining("72 bytes");
        }
    }

    @Test
    void emptyPassword_thoughItsHashIsStored_isNeverRight() {
        try (PasswordHasher passwords = new PasswordHasher(4, TestAdmission.control())) {
            assertThat(matches(passwords, "", passwords.hash("", later()).join()))
                    .isFalse();
        }
    }

    @Test
    void userUnknown_isComparedAndRefused() {
        try (PasswordHasher passwords = new PasswordHasher(4, TestAdmission.control())) {
            assertThat(passwords.matches("ann", "p", null, later()).join()).isFalse();
        }
    }

    @Test
    @Tag("full")
    void logIns_thatWaitLong_areACrowdOnlyWithTheRightPassword() {
        int costOfALongWait = 14;
        AdmissionControl admission = TestAdmission.control();
        try (PasswordHasher passwords = new PasswordHasher(costOfALongWait, admission)) {
            ByteString hash =
                    ByteString.copyFromUtf8(passwords.hash("right", later()).join());
            for (String password : List.of("wrong", "right")) {
                long startNanos = System.nanoTime();
                List<CompletableFuture<Boolean>> logIns = Stream.generate(
                                () -> passwords.matches("ann", password, hash, later()))
                        .limit(100)
                        .toList();
                logIns.forEach(CompletableFuture::join);
                assertThat(admission.connectingClients().isCrowd(startNanos)).isEqualTo(password.equals("right"));
            }
        }
    }

    @Test
    void logIns_manyAtOnce_eachGetsTheResultOfItsOwnPasswordAndHash() {
        try (PasswordHasher passwords = new PasswordHasher(6, TestAdmission.control())) {
            List<ByteString> hashes = Stream.of("p0", "p1")
                    .map(password -> ByteString.copyFromUtf8(
                            passwords.hash(password, later()).join()))
                    .toList();
            List<CompletableFuture<Boolean>> herd = new ArrayList<>();
            for (int i = 0; i < 1_000; i++) {
                herd.add(passwords.matches("ann", "p" + i % 3, hashes.get(i % 2), later()));
            }
            for (int i = 0; i < herd.size(); i++) {
                assertThat(herd.get(i).join()).isEqualTo(i % 3 == i % 2);
            }
        }
    }
}
