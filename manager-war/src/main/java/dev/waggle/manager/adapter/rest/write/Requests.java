package dev.waggle.manager.adapter.rest.write;

import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.AllOrNone;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.spec.Payload;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The body of {@code plan} and {@code apply}: several writes that are one command. */
public final class Requests {
  /** Requests per batch. All run on the control thread, and results are kept for retries. */
  public static final int MAX_REQUESTS = 100;

  /** The most objects in one log entry: 2 MB, at 200 bytes or more each. */
  private static final int MAX_VERSIONS = 10_000;

  private static final int LONGEST_PATH = 512;

  /**
   * The response that one request would have had by itself.
   *
   * @param id the id of the object that it created
   */
  public record Answer(int status, Optional<String> id) {}

  /** The answer of {@code apply}, in the order of the requests. */
  public record Answers(List<Answer> answers) {}

  private record Write(int status, Command<String> command) {}

  private final List<Write> writes;
  private final List<SeenVersion> versions;

  private Requests(List<Write> writes, List<SeenVersion> versions) {
    this.writes = writes;
    this.versions = versions;
  }

  /**
   * Checks all that can be checked without the state.
   *
   * @param raft the Raft members; read on the control thread before a manager is demoted
   * @param requireDriver throws if that secret driver cannot be used
   * @param administrator false for a caller who must not learn specs and secrets: a plan would say
   *     whether a guess differs from them
   * @throws RejectedException with the first fault, and the number of its request
   */
  public static Requests parse(
      byte[] body,
      Supplier<LogMembers> raft,
      Consumer<String> requireDriver,
      boolean administrator) {
    Fields fields = Fields.of(body, "Requests", "Versions");
    List<Fields.Members> requests = fields.objects("Requests");
    if (requests.isEmpty() || requests.size() > MAX_REQUESTS) {
      throw Fields.invalid("Requests", "must list 1 to " + MAX_REQUESTS + " requests");
    }
    List<Fields.Members> versions = fields.objects("Versions");
    if (versions.size() > MAX_VERSIONS) {
      throw Fields.invalid("Versions", "must not list more than " + MAX_VERSIONS + " objects");
    }
    List<Write> writes = new ArrayList<>();
    for (Fields.Members request : requests) {
      try {
        writes.add(write(request, raft, requireDriver, administrator));
      } catch (RejectedException fault) {
        throw new RejectedException(
            AllOrNone.numbered(writes.size() + 1, requests.size(), fault.rejection()));
      }
    }
    return new Requests(List.copyOf(writes), versions.stream().map(SeenVersion::of).toList());
  }

  private static Write write(
      Fields.Members request,
      Supplier<LogMembers> raft,
      Consumer<String> requireDriver,
      boolean administrator) {
    Fields fields = Fields.of(request, "Method", "Path", "Body", "RegistryAuth");
    String method = fields.text("Method").orElse("");
    String target = fields.text("Path").orElse("");
    if (target.length() > LONGEST_PATH) {
      throw Fields.invalid("Path", "must not be longer than " + LONGEST_PATH + " characters");
    }
    String[] parts = target.split("\\?", 2);
    WriteTable.Row row = row(method, parts[0]);
    if (!administrator && !row.anyRoleMayPlan()) {
      throw new RejectedException(
          Rejection.forbidden("only an administrator may plan " + row.method() + " " + row.path()));
    }
    byte[] body = fields.json("Body").orElse("").getBytes(StandardCharsets.UTF_8);
    WriteInput input =
        new WriteInput(
            Payload.owning(body), ApiVersion.HIGHEST, false, fields.text("RegistryAuth"), true);
    String id = decoded(row.idIn(parts[0]).orElseThrow().replace("+", "%2B"));
    Map<String, String> query = parts.length > 1 ? query(parts[1]) : Map.of();
    WriteTable.Call call =
        new WriteTable.Call(id, query, input, raft, requireDriver, administrator);
    return new Write(row.status(), row.command().apply(call));
  }

  private static WriteTable.Row row(String method, String path) {
    return WriteTable.ROWS.stream()
        .filter(row -> row.method().equals(method) && row.idIn(path).isPresent())
        .findFirst()
        .orElseThrow(() ->
            Fields.refused(
                "Method and Path must name a write to /services, /nodes, /secrets or /configs,"
                    + " the removal of a network, or Waggle's update or replace, with no API version"));
  }

  private static Map<String, String> query(String text) {
    Map<String, String> parameters = new TreeMap<>();
    for (String pair : text.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      parameters.putIfAbsent(decoded(parts[0]), parts.length > 1 ? decoded(parts[1]) : "");
    }
    return parameters;
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      throw Fields.invalid("Path", "% must be followed by two hexadecimal digits");
    }
  }

  /** Returns a command that applies all requests in order, or none. It has no side effects. */
  public Command<AllOrNone.Results> command() {
    AllOrNone all = AllOrNone.of(writes.stream().map(Write::command).toList());
    return Command.of(
        result -> all.replayResult(result).orElseThrow(),
        (draft, context) ->
            versions.stream()
                .flatMap(seen -> seen.refusal(draft).stream())
                .findFirst()
                .map(Verdict::<AllOrNone.Results>refused)
                .orElseGet(() -> all.decide(draft, context)));
  }

  public Answers answers(AllOrNone.Results results) {
    return new Answers(
        IntStream.range(0, writes.size())
            .mapToObj(i ->
                new Answer(
                    writes.get(i).status(),
                    Optional.of(results.texts().get(i)).filter(id -> !id.isEmpty())))
            .toList());
  }
}
