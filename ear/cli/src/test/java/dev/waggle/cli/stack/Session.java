package dev.waggle.cli.stack;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.Typed;
import dev.waggle.cli.Waggle;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.Polling;
import dev.waggle.json.EngineJson;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackStatus.Part;
import dev.waggle.testing.FakeNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A project's directory, a scripted manager, and a user who types. JSON has single quotes. */
public final class Session {
  static final String LOST = "HTTP/1.1 2";
  static final String SILENT = "";
  public static final String NO_STACK = error(404, "stack shop not found");
  public static final String WEB = "{'Type':'service','Name':'shop_web','Action':'update'}";

  public final Path project;
  public final Map<String, String> environment = new HashMap<>();
  public final List<String> requests = new CopyOnWriteArrayList<>();
  public final List<String> targets = new CopyOnWriteArrayList<>();
  public String stack = "shop";
  public String group = "stack";
  public int refusesAfter = Integer.MAX_VALUE;
  public String input = "";
  public boolean onTerminal;
  Duration pause = Duration.ofMillis(1);
  Duration shortestRequest = Duration.ofMinutes(1);
  public Duration silence = Duration.ofHours(1);
  public String out = "";
  public String err = "";
  private final Path home;
  private final Map<String, List<String>> answers = new ConcurrentHashMap<>();
  private final Map<String, List<String>> bodies = new ConcurrentHashMap<>();

  public Session(Path home) throws IOException {
    this.home = home;
    project = Files.createDirectory(home.resolve("shop"));
    environment.put("HOME", home.toString());
    file("compose.yaml", "services: {web: {image: nginx}}");
    answer("status", NO_STACK, status(2, "converged"));
    answer("plan", plan("c1", WEB));
    answer("deploy", stored(2));
    answer("defaults", json(200, "{'Dialect':'compose','Rules':1}"));
    answer("/waggle/v1/sites/check/shop", json(200, "{}"));
    answer("/waggle/v1/images/upload", json(200, "{'Platform':'linux/amd64'}"));
  }

  public void file(String name, String text) throws IOException {
    Files.writeString(project.resolve(name), text);
  }

  /** The last one is repeated. */
  public void answer(String route, String... inOrder) {
    answers.put(route, List.of(inOrder));
  }

  public List<String> sent(String route) {
    return bodies.computeIfAbsent(route, _ -> new CopyOnWriteArrayList<>());
  }

  public List<DeployRequest> deploys() {
    return sent("deploy").stream()
        .map(json -> EngineJson.api().fromJson(json, DeployRequest.class))
        .toList();
  }

  public int type(String line) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    bodies.clear();
    try (FakeNode node = new FakeNode(home.resolve("waggle.sock"), this::serve)) {
      int exit =
          Waggle.run(
              new Invocation(
                  Map.of(),
                  List.of((group + " " + line).split(" ")),
                  Typed.caller(project, home, environment),
                  new Terminal(
                      new ByteArrayInputStream(input.getBytes(UTF_8)),
                      new PrintStream(printed, true, UTF_8),
                      new PrintStream(said, true, UTF_8),
                      onTerminal,
                      onTerminal)),
              command -> {
                ((StackCommand) command).polling = new Polling(pause, shortestRequest, silence);
                if (command instanceof DeployCommand deploy) {
                  deploy.gitLimit = Duration.ofMinutes(1);
                }
                return command;
              });
      out = printed.toString(UTF_8);
      err = said.toString(UTF_8);
      Files.delete(node.socket());
      return exit;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String serve(String request) {
    String route =
        request
            .split("[ ?]", 3)[1]
            .replace("/waggle/v1/stacks/" + stack + "/", "")
            .replaceAll("shop_\\w+-run-[\\w.]+", "JOB");
    if (!route.equals("/version")) {
      targets.add(request.split(" ", 3)[1]);
      requests.add(request.split(" ", 2)[0] + " " + route);
    }
    sent(route).add(request.split("\r\n\r\n", 2)[1]);
    if (requests.size() > refusesAfter) {
      return error(400, "cut off");
    }
    List<String> all = answers.getOrDefault(route, List.of(error(404, "page not found")));
    return all.get(Math.min(sent(route).size(), all.size()) - 1);
  }

  public static String json(int status, String body) {
    return FakeNode.json(status, body.replace('\'', '"'));
  }

  public static String error(int status, String message) {
    return json(status, "{'message':'" + message + "'}");
  }

  public static String plan(String check, String changes) {
    return json(
        200,
        "{'Stack':{'Stack':'shop','Revision':2,'Dialect':'compose','Check':'%s','Changes':[%s]}}"
            .formatted(check, changes));
  }

  public static String stored(int revision) {
    return json(200, "{'Changed':true,'Revision':" + revision + "}");
  }

  public static String status(int revision, String state) {
    return status(revision, state, state.equals("failed") ? "exit 7" : "");
  }

  public static String status(int revision, String state, String text, Reason... known) {
    Part derived = Part.of("", "", Rollout.FAILED, 0, 0, text, Optional.empty(), known);
    String reasons =
        EngineJson.api().toJson(derived.reasons()).strip()
            + derived.awaited().map(",'Awaited':'%s'"::formatted).orElse("");
    return json(
        200,
        """
        {'Stack':'shop','Revision':%s,'Dialect':'docker','State':'%s','Services':[
         {'Name':'shop_web','State':'%s','Ready':1,'Wanted':1,'Reasons':%s,'Text':'%s','FailedTask':'t1'}]}
        """
            .formatted(revision, state, state, reasons, text));
  }
}
