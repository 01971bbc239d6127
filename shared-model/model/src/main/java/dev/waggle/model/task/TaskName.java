package dev.waggle.model.task;

import java.util.List;

/** Recognizes the containers of tasks among an engine's containers. */
public final class TaskName {
  public static final String LABEL = "com.docker.swarm.task.name";

  private TaskName() {}

  /**
   * Whether a container has the name of the task in its label. The label alone is not enough:
   * {@code docker commit} copies it into an image, and from there into that image's containers.
   *
   * @param names as the engine gives them, with a leading slash
   */
  public static boolean matches(List<?> names, String label) {
    return names.contains("/" + label);
  }
}
