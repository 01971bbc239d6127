package dev.waggle.it.linear;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.waggle.it.linear.Response.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/** Writes a history in the formats of third-party linearizability checkers. */
public final class HistoryFiles {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Added to a client's process number after an unknown outcome, as Jepsen requires. */
  private static final int NEXT_PROCESS = 1000;

  private record Event(long time, String fields) {}

  private HistoryFiles() {}

  /** Writes {@code NAME.jsonl} for Porcupine and {@code NAME.edn} for Jepsen. */
  public static void write(Path directory, String name, List<Call> calls, List<Disturbance> faults)
      throws IOException {
    Files.createDirectories(directory);
    List<Call> sorted = calls.stream().sorted(Comparator.comparingLong(Call::began)).toList();
    Files.write(
        directory.resolve(name + ".jsonl"), sorted.stream().map(HistoryFiles::porcupine).toList());
    Files.write(directory.resolve(name + ".edn"), jepsen(sorted, faults));
  }

  /** The fields of Porcupine's {@code Operation}. */
  static String porcupine(Call call) {
    ObjectNode operation = JSON.createObjectNode().put("ClientId", call.client());
    operation.put("Call", call.began()).put("Return", call.deadline());
    operation.set(
        "Input",
        input(call.request()).put("kind", word(call.request().kind())).put("group", call.group()));
    operation.set("Output", output(call.response()));
    operation.putObject("Metadata").put("manager", call.manager());
    return operation.toString();
  }

  private static ObjectNode input(Request request) {
    ObjectNode input = JSON.createObjectNode();
    return switch (request.kind()) {
      case CREATE -> input.put("name", request.name()).put("value", request.value());
      case UPDATE ->
          input
              .put("name", request.name())
              .put("version", request.version())
              .put("value", request.value());
      case REMOVE -> input.put("name", request.name()).put("id", request.id());
      case READ -> input.put("name", request.name());
      case LIST -> input;
    };
  }

  private static ObjectNode output(Response response) {
    ObjectNode output = JSON.createObjectNode().put("outcome", word(response.outcome()));
    if (!response.id().isEmpty()) {
      output.put("created", response.id());
    }
    if (!response.configs().isEmpty()) {
      output.set("configs", JSON.valueToTree(response.configs()));
    }
    return response.error().isEmpty() ? output : output.put("error", response.error());
  }

  /** One operation a line, as in Jepsen's {@code history.edn}; the calls in the order of time. */
  static List<String> jepsen(List<Call> calls, List<Disturbance> faults) {
    List<Event> events = new ArrayList<>();
    Map<Integer, Integer> processes = new HashMap<>();
    for (Call call : calls) {
      int process = processes.getOrDefault(call.client(), call.client());
      events.add(new Event(call.began(), fields("invoke", process, call, input(call.request()))));
      events.add(new Event(call.ended(), completion(process, call)));
      if (call.outcome() == Outcome.UNKNOWN) {
        processes.put(call.client(), process + NEXT_PROCESS);
      }
    }
    for (Disturbance fault : faults) {
      String nemesis = ":type :info, :process :nemesis, :f :%s, :value %s";
      events.add(new Event(fault.began(), nemesis.formatted("start", text(fault.what()))));
      events.add(new Event(fault.ended(), nemesis.formatted("stop", text(fault.what()))));
    }
    events.sort(Comparator.comparingLong(Event::time));
    return IntStream.range(0, events.size())
        .mapToObj(i ->
            "{:index %d, :time %d, %s}".formatted(i, events.get(i).time(), events.get(i).fields()))
        .toList();
  }

  /** A refusal such as a conflict is {@code :ok}, because checkers ignore {@code :fail}. */
  private static String completion(int process, Call call) {
    ObjectNode value = input(call.request());
    if (call.outcome().isDecided()) {
      return fields("ok", process, call, value.setAll(output(call.response())));
    }
    String type = call.outcome() == Outcome.FAILED ? "fail" : "info";
    return fields(type, process, call, value) + ", :error " + text(call.response().error());
  }

  private static String fields(String type, int process, Call call, JsonNode value) {
    return ":type :%s, :process %d, :manager %d, :f :%s, :value [%d %s]"
        .formatted(
            type, process, call.manager(), word(call.request().kind()), call.group(), edn(value));
  }

  private static String edn(JsonNode node) {
    if (node.isObject()) {
      StringJoiner map = new StringJoiner(", ", "{", "}");
      node.fieldNames().forEachRemaining(key -> map.add(":" + key + " " + edn(node.path(key))));
      return map.toString();
    }
    if (node.isArray()) {
      StringJoiner vector = new StringJoiner(" ", "[", "]");
      node.forEach(element -> vector.add(edn(element)));
      return vector.toString();
    }
    return node.toString();
  }

  private static String text(String text) {
    return TextNode.valueOf(text).toString();
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
