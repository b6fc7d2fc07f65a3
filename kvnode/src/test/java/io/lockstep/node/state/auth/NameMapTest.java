package io.lockstep.node.state.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NameMapTest {
    @Test
    void randomChanges_equalThoseOfATreeMap_andLeaveOlderVersionsAlone() {
        Random random = new Random(1);
        Map<ByteString, Integer> expected = new TreeMap<>(UserAndRoleNames.ORDER);
        NameMap<Integer> map = new NameMap<>();
        for (int step = 0; step < 5_000; step++) {
            ByteString name = UserAndRoleNames.of("u" + random.nextInt(200));
            NameMap<Integer> before = map;
            boolean adds = random.nextBoolean();
            map = adds ? map.with(name, step) : map.without(name);
            Integer replaced = adds ? expected.put(name, step) : expected.remove(name);

            assertThat(before.get(name)).isEqualTo(replaced);
            assertThat(map.values()).isEqualTo(List.copyOf(expected.values()));
            assertThat(map.height()).isLessThanOrEqualTo(10);
        }
    }

    @Test
    void names_addedInOrder_keepTheTreeLow() {
        NameMap<Integer> map = new NameMap<>();
        for (int i = 0; i < 1_000; i++) {
            map = map.with(UserAndRoleNames.of("u" + (5_000 + i)), i).with(UserAndRoleNames.of("u" + (4_999 - i)), i);
        }
        assertThat(map.height()).isLessThanOrEqualTo(15);
    }
}
