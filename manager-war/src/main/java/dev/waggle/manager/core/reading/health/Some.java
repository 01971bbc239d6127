package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.rules.text.Texts;
import java.util.List;
import java.util.stream.Stream;

/** A truncated list of names, with the total count. */
public record Some(int total, List<String> names) {
  private static final int MAX_NAMES = 8;

  public static Some of(Stream<String> names) {
    List<String> all = names.sorted().toList();
    return new Some(all.size(), all.stream().limit(MAX_NAMES).map(Texts::cut).toList());
  }
}
