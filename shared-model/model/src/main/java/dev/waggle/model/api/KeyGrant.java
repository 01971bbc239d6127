package dev.waggle.model.api;

import dev.waggle.model.meta.Copies;
import java.util.List;

/**
 * The answer to a {@link KeyRequest}.
 *
 * @param reach what the stack's code reaches beyond the stack, as lines for people
 */
public record KeyGrant(ClientGrant client, List<String> reach) {
  public KeyGrant {
    reach = Copies.of(reach);
  }
}
