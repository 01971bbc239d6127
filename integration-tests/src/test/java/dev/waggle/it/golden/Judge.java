package dev.waggle.it.golden;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.compat.AllowedDifferences;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Compares a replayed call with its recording, using three lists of allowed differences. */
final class Judge {
  /**
   * Lines that only Docker has begin with {@code -}, those of Waggle with {@code +}.
   *
   * @param differences all that neither a newer Docker version nor randomness explains
   * @param unlisted those that the file {@code differences} does not list either
   */
  record Verdict(List<String> differences, List<String> unlisted) {
    static final Verdict NOT_PLAYED = new Verdict(List.of("not played"), List.of("not played"));

    boolean holds() {
      return differences.isEmpty();
    }
  }

  private final AllowedDifferences today = list("today");
  private final AllowedDifferences chance = list("chance");
  private final AllowedDifferences known = list("differences");

  private static AllowedDifferences list(String name) {
    return AllowedDifferences.read(Judge.class.getResourceAsStream(name));
  }

  Verdict on(Transcript.Pair pair) {
    Disguise disguise = new Disguise(pair.seed());
    Facts docker = facts(pair.docker(), disguise::words);
    Facts waggle = facts(pair.waggle(), UnaryOperator.identity());
    String call = Calls.number(pair.name());
    List<String> differences = new ArrayList<>();
    List<String> unlisted = new ArrayList<>();
    for (AllowedDifferences.Side side : AllowedDifferences.Side.values()) {
      boolean ofDocker = side == AllowedDifferences.Side.DOCKER;
      List<String> own =
          (ofDocker ? docker.beyond(waggle) : waggle.beyond(docker))
              .stream().map(disguise::plain).toList();
      List<String> real = chance.refused(call, side, today.refused(call, side, own));
      String sign = ofDocker ? "- " : "+ ";
      real.forEach(line -> differences.add(sign + line));
      known.refused(call, side, real).forEach(line -> unlisted.add(sign + line));
    }
    return new Verdict(differences, unlisted);
  }

  private static Facts facts(JsonNode call, UnaryOperator<String> inLogs) {
    Facts facts = new Facts();
    new OutputFacts(facts).read(call);
    new HttpFacts(facts, inLogs).read(call);
    return facts;
  }
}
