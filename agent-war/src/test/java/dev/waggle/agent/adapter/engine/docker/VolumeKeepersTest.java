package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.keep.VolumeKeepers;
import dev.waggle.agent.adapter.engine.docker.network.NetworkRequests;
import dev.waggle.protocol.data.DataQuery;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VolumeKeepersTest {
  private static final String VOLUME = "a".repeat(64);
  private static final String KEEPER = "/containers/waggle-keep-" + VOLUME;

  private final AnsweringEngine engine =
      new AnsweringEngine()
          .answers("GET /info", 200, "{\"NCPU\":1,\"ID\":\"x\",\"DockerRootDir\":\"/one\"}")
          .answers("GET /volumes", 200, "{\"Volumes\":null}")
          .answers("GET /containers/json", 200, "[]");
  private final EngineDisks disks =
      new EngineDisks(
          new EngineQueries(engine),
          new NetworkRequests(engine, new ObjectMapper()),
          new VolumeKeepers(engine),
          Optional::empty);

  @Test
  void a_keeper_never_creates_its_volume() {
    assertThat(changesFor(Optional.of(List.of(VOLUME)))).isEmpty();
    engine.answers("GET /volumes/" + VOLUME, 200, "{}");
    assertThat(changesFor(Optional.of(List.of(VOLUME))))
        .endsWith("POST /images/create", "POST /containers/create", "POST " + KEEPER + "/start");
    assertThat(engine.bodies).last().asString().contains(VOLUME + ":/kept:ro");
  }

  @Test
  void it_stays_until_a_leader_leaves_its_volume_out_and_is_no_user() {
    engine.answers("GET /volumes/" + VOLUME, 200, "{}");
    engine.answers(
        "GET /containers/json",
        200,
        """
        [{"State":"running","Labels":{"dev.waggle.keeps":"%1$s"},"Mounts":[{"Type":"volume","Name":"%1$s"}]}]\
        """
            .formatted(VOLUME));
    assertThat(disks.containersWith(VOLUME)).isEmpty();
    assertThat(changesFor(Optional.of(List.of(VOLUME)))).isEmpty();
    assertThat(changesFor(Optional.empty())).isEmpty();
    assertThat(changesFor(Optional.of(List.of()))).containsExactly("DELETE " + KEEPER);
  }

  private List<String> changesFor(Optional<List<String>> adopted) {
    engine.asked.clear();
    disks.report(
        new DataQuery(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            Map.of(),
            adopted,
            false,
            Optional.empty(),
            Optional.empty()));
    return engine.asked.stream().filter(request -> !request.startsWith("GET")).toList();
  }
}
