package dev.waggle.dist;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A library that is shipped, with its licence.
 *
 * @param group its Maven group, or {@code npm}
 * @param version empty if its jar does not tell
 * @param licence an SPDX expression
 */
record Library(String group, String name, String version, String project, String licence) {
  private static final List<List<String>> LICENCES = Table.read("licences");

  /**
   * @throws IllegalStateException if the table has no licence for it
   */
  static Library of(String group, String name, String version) {
    String id = group + ":" + name;
    return LICENCES.stream()
        .filter(row -> Pattern.compile(row.get(0)).matcher(id).lookingAt())
        .map(row -> new Library(group, name, version, row.get(1), row.get(2)))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    id + " has no licence: add a row to the table licences in ear/dist"));
  }

  /** Each one once, ordered by its name. */
  static List<Library> all(List<Jar> jars, List<Library> others) {
    return Stream.concat(jars.stream().flatMap(jar -> jar.libraries().stream()), others.stream())
        .distinct()
        .sorted(Comparator.comparing(Library::packageUrl))
        .toList();
  }

  boolean isWaggles() {
    return group.equals("dev.waggle");
  }

  /** The name by which vulnerability scanners know it. */
  String packageUrl() {
    String type = group.equals("npm") ? group : "maven/" + group;
    return "pkg:" + type + "/" + name + (version.isEmpty() ? "" : "@" + version);
  }
}
