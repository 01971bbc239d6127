package dev.waggle.fleet;

import dev.waggle.json.EngineJson;
import dev.waggle.model.id.TaskId;
import dev.waggle.up.NativeCrypto;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The process of the fake agents. It reads commands, one a line, answers each with a line of JSON,
 * and ends with its input.
 *
 * <pre>
 * join MANAGER TOKEN ADDRESS…   a node for each address begins to join
 * die ADDRESS…                  these nodes stop sending
 * fail TASK                     its container exits with 1
 * count                         only prints the counters
 * </pre>
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class Fleet {
  private static final int JOINING = 8;

  private final EventLoop loop =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
  private final ExecutorService joins = Executors.newFixedThreadPool(JOINING);
  private final EventLines.Shared texts = new EventLines.Shared();
  private final Tally tally = new Tally();
  private final Map<String, PlayedAgent> agents = new HashMap<>();
  private final List<String> failures = new ArrayList<>();

  /**
   * The answer to each command. {@link Tally} describes the other fields.
   *
   * @param tables the number of distinct tables among the live agents
   * @param minServing the lowest number of serving members in any of those tables
   * @param running the number of tasks that run on the live agents
   */
  record Count(
      int alive,
      long inSession,
      long tables,
      int minServing,
      int maxServing,
      long assigned,
      long started,
      long running,
      long stopped,
      long sessions,
      long heartbeats,
      long bytes,
      List<String> failures) {}

  private Fleet() {}

  /** The one argument is the {@code lib} directory of a node. */
  public static void main(String[] arguments)
      throws IOException, InterruptedException, ExecutionException {
    NativeCrypto.install(Path.of(arguments[0])).ifPresent(System.err::println);
    Fleet fleet = new Fleet();
    fleet.loop.scheduleWithFixedDelay(
        () -> fleet.agents.values().forEach(PlayedAgent::tick), 1, 1, TimeUnit.SECONDS);
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      List<String> words = List.of(line.split(" "));
      System.out.println(EngineJson.log().toJson(fleet.loop.submit(() -> fleet.run(words)).get()));
    }
    System.exit(0);
  }

  private Count run(List<String> words) {
    if (words.get(0).equals("join")) {
      words.stream()
          .skip(3)
          .forEach(address -> joins.execute(() -> join(words.get(1), words.get(2), address)));
    } else if (words.get(0).equals("die")) {
      words.stream().skip(1).map(agents::remove).forEach(PlayedAgent::die);
    } else if (words.get(0).equals("fail")) {
      agents.values().forEach(agent -> agent.fail(new TaskId(words.get(1))));
    }
    List<PlayedTable> tables = agents.values().stream().map(PlayedAgent::table).distinct().toList();
    IntSummaryStatistics serving =
        tables.stream().mapToInt(PlayedTable::serving).summaryStatistics();
    return new Count(
        agents.size(),
        agents.values().stream().filter(PlayedAgent::isInSession).count(),
        tables.size(),
        serving.getMin(),
        serving.getMax(),
        tally.assigned,
        tally.started,
        agents.values().stream().mapToLong(PlayedAgent::running).sum(),
        tally.stopped,
        tally.sessions,
        tally.heartbeats,
        tally.bytes,
        List.copyOf(failures));
  }

  private void join(String manager, String token, String address) {
    try {
      PlayedNode node = PlayedNode.join(manager, token, address);
      loop.execute(() -> {
        PlayedAgent agent = new PlayedAgent(node, loop, texts, tally);
        agents.put(address, agent);
        agent.start();
      });
    } catch (InterruptedException | RuntimeException e) {
      loop.execute(() -> failures.add(e.toString()));
    }
  }
}
