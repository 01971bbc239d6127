package dev.waggle.manager.adapter.rest;

import dev.waggle.json.FilterJson;
import dev.waggle.manager.core.state.decision.RejectedException;
import java.util.List;
import java.util.Map;

/** The query parameter {@code filters}. */
public final class FilterParameter {
  private FilterParameter() {}

  /**
   * The wanted values by key, in the order sent.
   *
   * @throws RejectedException 400 {@code invalid filter} when {@link FilterJson} cannot read it
   */
  public static Map<String, List<String>> parse(String text) {
    return FilterJson.parse(text)
        .orElseThrow(() -> RejectedException.badParameter("invalid filter"));
  }
}
