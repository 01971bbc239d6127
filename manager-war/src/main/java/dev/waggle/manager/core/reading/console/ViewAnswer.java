package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import java.util.List;

/** All that one page shows. The first component of each is the index of its state. */
public interface ViewAnswer {
  long index();

  Frame frame();

  Window window();

  List<?> rows();
}
