package io.lockstep.client.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.client.Codec;
import io.lockstep.client.KvClient;
import io.lockstep.node.junit.Lockstep;
import java.io.UncheckedIOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Both generations of Jackson read what the other one wrote. */
@Tag("full")
@Lockstep(nodes = 1)
final class JsonCodecTest {
    record Job(String name, int attempts) {}

    private final Codec<Job> two = JsonCodec.of(new ObjectMapper(), Job.class);
    private final Codec<Job> three = io.lockstep.client.jackson3.JsonCodec.of(new JsonMapper(), Job.class);

    @Test
    void value_writtenByOneJackson_isReadByTheOther(List<String> endpoints) {
        Job job = new Job("sweep", 3);
        try (KvClient client = KvClient.builder().endpoints(endpoints.get(0)).build()) {
            client.keys().put("two", job, two);
            client.keys().put("three", job, three);

            assertThat(client.keys().get("two")).contains("{\"name\":\"sweep\",\"attempts\":3}");
            assertThat(client.keys().get("two", three)).contains(job);
            assertThat(client.keys().get("three", two)).contains(job);
        }
    }

    @Test
    void listOfValues_keepsTheTypeOfItsElements() {
        List<Job> jobs = List.of(new Job("sweep", 1), new Job("dust", 2));
        Codec<List<Job>> two = JsonCodec.of(new ObjectMapper(), new TypeReference<>() {});
        Codec<List<Job>> three = io.lockstep.client.jackson3.JsonCodec.of(
                new JsonMapper(), new tools.jackson.core.type.TypeReference<>() {});

        assertThat(two.decode(three.encode(jobs))).isEqualTo(jobs);
        assertThat(three.decode(two.encode(jobs))).isEqualTo(jobs);
    }

    @Test
    void bytes_thatAreNoJson_areRefusedWithJacksonsReason() {
        byte[] broken = "{\"name\":".getBytes(java.nio.charset.StandardCharsets.UTF_8);

        assertThatThrownBy(() -> two.decode(broken))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("end-of-input");
        assertThatThrownBy(() -> three.decode(broken))
                .isInstanceOf(JacksonException.class)
                .hasMessageContaining("end-of-input");
    }
}
