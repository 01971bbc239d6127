package dev.waggle.it.linear;

import dev.waggle.it.linear.Request.Kind;
import dev.waggle.it.linear.Response.Outcome;
import dev.waggle.it.linear.Response.Shown;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * A history with one planted fault: the first read after an acknowledged update shows what that
 * update has replaced. A checker that accepts it is broken.
 *
 * @param read as it is in {@code history}
 */
public record StaleRead(List<Call> history, Call read) {
  /** Empty if no acknowledged update is followed by a read of its name. */
  public static Optional<StaleRead> plant(List<Call> history, Random random) {
    List<Call> updates =
        history.stream()
            .filter(call -> call.request().kind() == Kind.UPDATE && call.outcome() == Outcome.OK)
            .collect(Collectors.toCollection(ArrayList::new));
    Collections.shuffle(updates, random);
    for (Call update : updates) {
      Optional<Call> read = readAfter(update, history);
      Optional<Shown> replaced = replacedBy(update.request(), history);
      if (read.isPresent() && replaced.isPresent()) {
        Call stale = read.get().with(Response.showing(List.of(replaced.get())));
        List<Call> planted = new ArrayList<>(history);
        planted.set(history.indexOf(read.get()), stale);
        return Optional.of(new StaleRead(planted, stale));
      }
    }
    return Optional.empty();
  }

  private static Optional<Call> readAfter(Call update, List<Call> history) {
    return history.stream()
        .filter(call -> call.request().equals(Request.read(update.request().name())))
        .filter(call -> call.outcome().isDecided() && call.began() > update.ended())
        .min(Comparator.comparingLong(Call::began));
  }

  private static Optional<Shown> replacedBy(Request update, List<Call> history) {
    return history.stream()
        .flatMap(call -> call.response().configs().stream())
        .filter(shown -> shown.name().equals(update.name()) && shown.version() == update.version())
        .findFirst();
  }
}
