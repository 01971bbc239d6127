package dev.waggle.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The Java that a package brings along: some modules of the JDK that runs the build.
 *
 * @param version with the number of its build
 */
record JavaRuntime(String vendor, String version) {
  /** In an installation. {@code bin/waggle} looks there. */
  static final String PLACE = "lib/runtime";

  static final String LICENCE = "GPL-2.0-only WITH Classpath-exception-2.0";

  /** The server finds much by reflection, so all of Java SE is here. The last row diagnoses. */
  private static final String MODULES =
      "java.se,jdk.unsupported,jdk.net,jdk.zipfs,jdk.management,jdk.charsets,"
          + "jdk.naming.dns,jdk.naming.rmi,jdk.security.auth,jdk.security.jgss,"
          + "jdk.jcmd,jdk.jfr,jdk.management.agent";

  /**
   * A JDK's cacerts is often the building machine's own, and a node uses its server's. The
   * libraries would need X11 and ALSA.
   */
  private static final String LEFT_OUT =
      "**/cacerts,**/jexec,**/libawt_xawt.so,**/libjawt.so,**/libsplashscreen.so,**/libjsound.so";

  static JavaRuntime linkInto(Path tree) throws IOException, InterruptedException {
    Path jdk = Path.of(System.getProperty("java.home"));
    Path home = tree.resolve(PLACE);
    // Not compressed: the package is, and a start would pay for it.
    Stage.output(
        tree,
        List.of(
            jdk + "/bin/jlink",
            "--add-modules=" + MODULES,
            "--exclude-files=" + LEFT_OUT,
            "--no-header-files",
            "--no-man-pages",
            "--output=" + home));
    // The base of the class archive. jlink would add one for heaps above 32 GB. With a fixed heap
    // and collector its bytes do not depend on the machine.
    Stage.output(
        tree, List.of(home + "/bin/java", "-Xshare:dump", "-Xms128m", "-Xmx128m", "-XX:+UseG1GC"));
    if (Files.exists(jdk.resolve("NOTICE"))) {
      Files.copy(jdk.resolve("NOTICE"), home.resolve("legal/NOTICE"));
    }
    replaceLinks(home);
    return new JavaRuntime(System.getProperty("java.vendor"), Runtime.version().toString());
  }

  /** jlink links equal licences to each other, and the two packers treat links differently. */
  private static void replaceLinks(Path home) throws IOException {
    try (Stream<Path> all = Files.walk(home)) {
      for (Path link : all.filter(Files::isSymbolicLink).toList()) {
        byte[] content = Files.readAllBytes(link);
        Files.delete(link);
        Files.write(link, content);
      }
    }
  }

  /** Such as 25.0.3, by which advisories name it. */
  String release() {
    return version.split("[-+]", 2)[0];
  }
}
