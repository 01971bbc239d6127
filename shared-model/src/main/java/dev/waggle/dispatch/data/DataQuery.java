package dev.waggle.dispatch.data;

import java.util.List;

/**
 * Asks a node what data it has. A {@link DataReport} answers.
 *
 * @param volumes the beginnings of the names of local volumes; the empty text asks for all
 * @param paths absolute, on the engine's host
 * @param images whose {@code VOLUME}s are wanted; none is pulled
 * @param projects of Compose, or stacks, whose containers are wanted whatever they mount
 */
public record DataQuery(
    List<String> volumes, List<String> paths, List<String> images, List<String> projects) {
  public DataQuery {
    volumes = List.copyOf(volumes);
    paths = List.copyOf(paths);
    images = List.copyOf(images);
    projects = List.copyOf(projects);
  }
}
