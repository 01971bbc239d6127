package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import java.util.List;

/** Only the console's header and navigation data, for pages without a view of their own. */
public record FrameView(long index, Frame frame, Window window, List<Ref> rows)
    implements ViewAnswer {
  static FrameView of(SwarmHealth swarmHealth) {
    return new FrameView(
        swarmHealth.index(), swarmHealth.frame(), new Window(0, 0, 1, 1, 1, 0, 0), List.of());
  }
}
