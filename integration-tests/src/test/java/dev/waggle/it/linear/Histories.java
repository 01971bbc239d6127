package dev.waggle.it.linear;

import dev.waggle.it.linear.Response.Outcome;
import dev.waggle.it.linear.Response.Shown;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Random histories of a correct server, which knows nothing of {@link ConfigModel}. */
final class Histories {
  private static final int STEP = 10;

  private final Map<String, Shown> stored = new TreeMap<>();
  private final List<Call> calls = new ArrayList<>();
  private final Random random;
  private final int overlap;

  private Histories(Random random, int overlap) {
    this.random = random;
    this.overlap = overlap;
  }

  /** Generates a history with about {@code overlap} concurrent calls. */
  static List<Call> correct(Random random, int length, int overlap) {
    Histories server = new Histories(random, overlap);
    for (int n = 1; n <= length; n++) {
      server.call(n);
    }
    return server.calls;
  }

  private void call(int n) {
    long moment = (long) n * STEP;
    long began = moment - random.nextInt(overlap * STEP);
    long ended = moment + random.nextInt(overlap * STEP);
    Request request = request(random.nextBoolean() ? "a" : "b", n, began);
    int luck = random.nextInt(20);
    Response response = luck < 2 ? Response.of(Outcome.FAILED) : serve(request, n);
    if (request.kind().writes() && (luck == 1 || luck == 2)) {
      response = Response.of(Outcome.UNKNOWN);
      ended = began;
    }
    calls.add(new Call(n, 1 + n % 3, 0, began, ended, request, response));
  }

  private Request request(String name, int n, long began) {
    Shown seen =
        calls.stream()
            .filter(call -> call.ended() < began)
            .flatMap(call -> call.response().configs().stream())
            .filter(shown -> shown.name().equals(name))
            .reduce((_, later) -> later)
            .orElse(new Shown(name, "none", 0, 0));
    return switch (random.nextInt(7)) {
      case 0 -> Request.list();
      case 1, 2 -> Request.read(name);
      case 3 -> Request.create(name, n);
      case 4 -> Request.remove(name, seen.id());
      default -> Request.update(name, seen.version(), n);
    };
  }

  private Response serve(Request request, int index) {
    String name = request.name();
    if (request.kind() == Request.Kind.LIST) {
      return Response.showing(List.copyOf(stored.values()));
    }
    Shown there = stored.get(name);
    if (there == null) {
      if (request.kind() != Request.Kind.CREATE) {
        return Response.of(Outcome.MISSING);
      }
      stored.put(name, new Shown(name, "id" + index, index, request.value()));
      return Response.created("id" + index);
    }
    return switch (request.kind()) {
      case CREATE -> Response.of(Outcome.EXISTS);
      case READ, LIST -> Response.showing(List.of(there));
      case REMOVE -> {
        stored.values().removeIf(config -> config.id().equals(request.id()));
        yield Response.of(stored.containsKey(name) ? Outcome.MISSING : Outcome.OK);
      }
      case UPDATE -> {
        if (there.version() != request.version()) {
          yield Response.of(Outcome.CONFLICT);
        }
        stored.put(name, new Shown(name, there.id(), index, request.value()));
        yield Response.of(Outcome.OK);
      }
    };
  }
}
