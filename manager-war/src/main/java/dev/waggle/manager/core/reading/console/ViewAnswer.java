package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import java.util.List;

/** The data of one console page. {@code index} is the log index of the state that it shows. */
public interface ViewAnswer {
  long index();

  Frame frame();

  Window window();

  List<?> rows();
}
