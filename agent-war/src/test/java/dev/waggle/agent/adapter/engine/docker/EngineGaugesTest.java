package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.host.HostGauges;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.usage.Counters;
import dev.waggle.agent.core.usage.Gauges;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.usage.Use;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses a temporary directory in place of the kernel's /proc and /sys. */
@EnabledOnOs(OS.LINUX)
class EngineGaugesTest {
  private static final String ID = "c".repeat(64);
  private static final ContainerStatus CONTAINER = new ContainerStatus(ID, 42, 0);
  private static final String SOCKET = "unix:///engine.sock";

  @TempDir Path root;

  private final AnsweringEngine engine = new AnsweringEngine();
  private final Map<String, Object> info =
      new HashMap<>(Map.of("KernelVersion", "6.1", "MemTotal", 102_400, "Name", "a twin"));

  @BeforeEach
  void boot() throws IOException {
    write("proc/sys/kernel/osrelease", "6.1");
    write("proc/meminfo", "MemTotal:  100 kB\nMemFree:  10 kB\nMemAvailable:  70 kB");
    write("proc/stat", "cpu  1 2 4 1000 2000 8 16 4000 1 0\ncpu0 1 1 1 1 1 1 1 1 1 1");
    info.put("DockerRootDir", root.toString());
  }

  private void write(String file, String text) throws IOException {
    Path path = root.resolve(file.replace("ID", ID));
    Files.createDirectories(path.getParent());
    Files.writeString(path, text.replace("ID", ID) + "\n");
  }

  private Gauges gauges(String address) {
    JsonNode told = new ObjectMapper().valueToTree(info);
    return new EngineGauges(
        new EngineQueries(engine),
        () -> Optional.of(told),
        URI.create(address),
        new HostGauges(root));
  }

  private Optional<String> read() {
    return gauges(SOCKET).read(Map.of(TestTasks.id(1), CONTAINER)).values().stream()
        .findAny()
        .map(EngineGaugesTest::figures);
  }

  private static String figures(Counters read) {
    return read.cpuNanos().orElse(-1) + " " + read.memoryBytes().orElse(-1);
  }

  @ParameterizedTest
  @CsvSource({
    "/, /docker/ID, docker/ID, true",
    "/, /system.slice/docker-ID.scope, system.slice/docker-ID.scope, true",
    "/, /system.slice/docker-ID.scope/init.scope, system.slice/docker-ID.scope, true",
    "/, /user@1000.service/docker-ID.scope, user@1000.service/docker-ID.scope, true",
    "/outer, /outer/docker/ID, docker/ID, true",
    "/outer, /docker/ID, docker/ID, false",
    "/, /../docker-ID.scope, ../docker-ID.scope, false",
    "/, /docker/another, docker/another, false",
    "/, /, ., false"
  })
  void only_the_containers_own_cgroup_is_read(
      String top, String cgroup, String directory, boolean own) throws IOException {
    Files.createDirectories(root.resolve("cg"));
    write("proc/self/mountinfo", "35 24 0:30 " + top + " /cg rw shared:9 - cgroup2 cgroup2 rw");
    write("proc/42/cgroup", "0::" + cgroup);
    write("cg/" + directory + "/cpu.stat", "usage_usec 5\nuser_usec 3");
    assertThat(read()).isEqualTo(own ? Optional.of("5000 -1") : Optional.empty());

    write("cg/" + directory + "/memory.current", "900");
    write("cg/" + directory + "/memory.stat", "anon 1\ninactive_file 200\nactive_file 50");
    assertThat(read()).isEqualTo(own ? Optional.of("5000 700") : Optional.empty());
  }

  @Test
  void a_hybrid_system_is_read_by_v1() throws IOException {
    write(
        "proc/self/mountinfo",
        """
        1 0 0:1 / /unified rw - cgroup2 cgroup2 rw
        2 0 0:2 / /cpu rw - cgroup cgroup rw,cpu,cpuacct
        3 0 0:3 / /memory rw - cgroup cgroup rw,memory
        """);
    write("proc/42/cgroup", "4:memory:/docker/ID\n2:cpu,cpuacct:/docker/ID\n0::/docker/ID");
    write("unified/docker/ID/cpu.stat", "usage_usec 1");
    write("cpu/docker/ID/cpuacct.usage", "5");
    write("memory/docker/ID/memory.usage_in_bytes", "900");
    write("memory/docker/ID/memory.stat", "inactive_file 1\ntotal_inactive_file 200");
    assertThat(read()).contains("5 700");
  }

  @ParameterizedTest
  @CsvSource({
    "5, 900, inactive_file, 5 700",
    "5, 900, total_inactive_file, 5 700",
    "5, 100, inactive_file, 5 100",
    "0, 0, none, -1 -1"
  })
  void the_engines_statistics_are_read_alike(long cpu, long memory, String cache, String wanted) {
    engine.answers(
        "GET /containers/" + ID + "/stats",
        200,
        """
        {"cpu_stats":{"cpu_usage":{"total_usage":%d}},"memory_stats":{"usage":%d,"stats":{"%s":200}}}
        """
            .formatted(cpu, memory, cache));
    assertThat(gauges(SOCKET).queryEngine(CONTAINER).map(EngineGaugesTest::figures))
        .contains(wanted);

    info.put("CgroupDriver", "none");
    assertThat(gauges(SOCKET).queryEngine(CONTAINER)).isEmpty();
  }

  @Test
  void machine_and_disk_are_known_only_if_the_engine_runs_here() {
    assertThat(gauges(SOCKET).machine().map(EngineGaugesTest::figures)).contains("310000000 30720");
    assertThat(gauges(SOCKET).disk()).isPresent();
    assertThat(gauges("tcp://twin.invalid:2375").machine()).isEmpty();

    info.put("MemTotal", 51_200);
    assertThat(gauges(SOCKET).machine()).isEmpty();
    assertThat(gauges(SOCKET).disk()).isEmpty();
  }

  @Test
  void the_containerd_store_is_measured_where_it_lies() throws IOException {
    info.put("DockerRootDir", root.resolve("unseen").toString());
    write("run/containerd/containerd.sock", "");
    write("proc/7/comm", "containerd");
    write("proc/7/status", "\nUid:\t0\t0");
    write("etc/containerd/config.toml", "root = '" + root + "'");
    assertThat(gauges(SOCKET).disk()).isEmpty();

    info.put("DriverStatus", List.of(List.of("driver-type", "io.containerd.snapshotter.v1")));

    assertThat(gauges(SOCKET).disk()).isPresent();
  }

  @Test
  void a_node_in_a_container_of_the_engine_finds_the_disk() throws IOException {
    info.put("DockerRootDir", root.resolve("unseen").toString());
    write("etc/hostname", "node");
    write("proc/self/mountinfo", "1 0 8:1 /containers/ID/hostname /etc/hostname rw - ext4 sda rw");
    assertThat(gauges(SOCKET).disk()).isEmpty();

    engine.answers("GET /containers/" + ID + "/json", 200, "{}");
    assertThat(gauges(SOCKET).disk()).isPresent();
  }

  @Test
  void the_size_is_that_of_the_whole_machine() throws IOException {
    write("proc/stat", "cpu  2 0\ncpu0 1 0\ncpu1 1 0\nctxt 9");
    write("proc/meminfo", "MemTotal: 4 kB");
    assertThat(new HostGauges(root).capacity()).isEqualTo(Use.of(2_000_000_000, 4_096));
  }
}
