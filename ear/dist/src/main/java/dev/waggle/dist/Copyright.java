package dev.waggle.dist;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Generates the list of shipped libraries with their licences, and the file of their notices. */
final class Copyright {
  private static final String HEAD =
      """
      Waggle's own code is bin/, the documentation and the libraries of the group dev.waggle.
      Its owner has not chosen a licence for it yet, and this file grants none.

      All else is the work of the projects below, and their copyright. Each licence is an SPDX
      expression; its text is at https://spdx.org/licenses/NAME.html, and on Debian that of
      Apache-2.0, GPL-2, LGPL-2.1, MPL-1.1 and MPL-2.0 is in /usr/share/common-licenses. The file
      notices.gz beside this one has the licence texts and copyright notices of the libraries
      themselves, which also cover the smaller parts that they embed. sbom.cdx.json says which file
      holds which library.

      Waggle changes no library. Their sources are on Maven Central under the names below; Payara's
      own, and those with "payara" in their version, are at https://github.com/payara. Any files in lib/server that are no jar are Payara Micro's, with Waggle's settings in domain.xml.
      """;

  private Copyright() {}

  static String list(List<Library> libraries, Optional<JavaRuntime> runtime) {
    Map<String, List<Library>> projects = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    libraries.stream()
        .filter(library -> !library.isWaggles())
        .forEach(it -> projects.computeIfAbsent(it.project(), any -> new ArrayList<>()).add(it));
    StringBuilder text = new StringBuilder(HEAD);
    runtime.map(Copyright::of).ifPresent(text::append);
    projects.forEach((project, parts) -> {
      text.append("\n%s\nLicense: %s\n".formatted(project, parts.get(0).licence()));
      for (Library part : parts) {
        text.append("  ")
            .append("%s:%s %s".formatted(part.group(), part.name(), part.version()).strip())
            .append('\n');
      }
    });
    return text.toString();
  }

  private static String of(JavaRuntime runtime) {
    return """

    OpenJDK %s, built by %s
    License: %s
      %s has some of its modules, unchanged. Its directory legal has the licences and
      notices, also of what OpenJDK embeds. The sources are at https://github.com/openjdk, and
      those of this build with its maker.
    """
        .formatted(runtime.version(), runtime.vendor(), JavaRuntime.LICENCE, JavaRuntime.DIRECTORY);
  }

  /** Lists each distinct notice once, below the paths of the jars that contain it. */
  static String notices(List<Jar> jars) {
    Map<String, List<String>> holders = new LinkedHashMap<>();
    for (Jar jar : jars) {
      jar.notices()
          .forEach(it -> holders.computeIfAbsent(it, any -> new ArrayList<>()).add(jar.path()));
    }
    StringBuilder text = new StringBuilder();
    holders.forEach((notice, paths) ->
        text.append(
            "%s\n%s\n\n%s\n\n".formatted("=".repeat(80), String.join("\n", paths), notice)));
    return text.toString();
  }
}
