package dev.waggle.protocol.data;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Asks a node what data it has. A {@link DataReport} answers.
 *
 * @param volumes name prefixes of local volumes; the empty string matches all
 * @param paths absolute paths on the engine's host
 * @param images the images whose {@code VOLUME}s to report; none is pulled
 * @param projects the Compose projects or stacks whose containers to report, whatever they mount
 * @param files the files to digest, by the absolute path that they are in
 * @param adopted if present, all the volumes that the node must keep from a prune from now on
 * @param sizes whether to report the last sizes of the data, and measure again in the background
 * @param written by service, the directories in which to look for files that its tasks have written
 *     into their containers; none stands for the working directory
 * @param directory also report the containers that Compose has created from this directory
 */
public record DataQuery(
    List<String> volumes,
    List<String> paths,
    List<String> images,
    List<String> projects,
    Map<String, List<String>> files,
    Optional<List<String>> adopted,
    boolean sizes,
    Optional<Map<String, List<String>>> written,
    Optional<String> directory) {
  public DataQuery(
      List<String> volumes, List<String> paths, List<String> images, List<String> projects) {
    this(
        volumes,
        paths,
        images,
        projects,
        Map.of(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty());
  }

  public static DataQuery ofFiles(Map<String, List<String>> files) {
    return new DataQuery(
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        files,
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty());
  }

  public static DataQuery ofAdopted(List<String> volumes) {
    return new DataQuery(
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        Map.of(),
        Optional.of(volumes),
        false,
        Optional.empty(),
        Optional.empty());
  }

  public DataQuery withSizes(boolean wanted) {
    return new DataQuery(
        volumes, paths, images, projects, files, adopted, wanted, written, directory);
  }

  public DataQuery withWritten(Map<String, List<String>> directories) {
    return new DataQuery(
        volumes,
        paths,
        images,
        projects,
        files,
        adopted,
        sizes,
        Optional.of(directories).filter(all -> !all.isEmpty()),
        directory);
  }

  public DataQuery withDirectory(Optional<String> wanted) {
    return new DataQuery(volumes, paths, images, projects, files, adopted, sizes, written, wanted);
  }

  public DataQuery {
    volumes = List.copyOf(volumes);
    paths = List.copyOf(paths);
    images = List.copyOf(images);
    projects = List.copyOf(projects);
  }
}
