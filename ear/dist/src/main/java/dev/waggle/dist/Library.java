package dev.waggle.dist;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A library that is shipped, with its licence.
 *
 * @param group its Maven group, or {@code npm}
 * @param version empty if its jar does not state one
 * @param licence an SPDX expression
 */
record Library(String group, String name, String version, String project, String licence) {
  private static final List<List<String>> LICENCES = Table.read("licences");

  /** Looks up the library in the licence table, and throws if it has no row. */
  static Library of(String group, String name, String version) {
    String id = group + ":" + name;
    return LICENCES.stream()
        .filter(row -> Pattern.compile(row.get(0)).matcher(id).lookingAt())
        .map(row -> new Library(group, name, version, row.get(1), row.get(2)))
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException(
                id + " has no licence: add a row to the table licences in ear/dist"));
  }

  /** Returns the distinct libraries, sorted by package URL. */
  static List<Library> all(List<Jar> jars, List<Library> others) {
    return Stream.concat(jars.stream().flatMap(jar -> jar.libraries().stream()), others.stream())
        .distinct()
        .sorted(Comparator.comparing(Library::packageUrl))
        .toList();
  }

  boolean isWaggles() {
    return group.equals("dev.waggle");
  }

  /** Returns the package URL (purl), by which vulnerability scanners identify the library. */
  String packageUrl() {
    String type = group.equals("npm") ? group : "maven/" + group;
    return "pkg:" + type + "/" + name + (version.isEmpty() ? "" : "@" + version);
  }
}
