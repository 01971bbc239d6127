package dev.waggle.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The Java runtime bundled with a package or a client: some modules of the JDK that runs the build.
 *
 * @param version the full version, including the build number
 */
record JavaRuntime(String vendor, String version) {
  /** The runtime's directory in an installation, where {@code bin/waggle} looks for it. */
  static final String DIRECTORY = "lib/runtime";

  static final String LICENCE = "GPL-2.0-only WITH Classpath-exception-2.0";

  /** All of Java SE, because the server uses reflection. The last line has diagnostic tools. */
  static final String FOR_NODE =
      "java.se,jdk.unsupported,jdk.net,jdk.zipfs,jdk.management,jdk.charsets,"
          + "jdk.naming.dns,jdk.naming.rmi,jdk.security.auth,jdk.security.jgss,"
          + "jdk.jcmd,jdk.jfr,jdk.management.agent";

  /** What Waggle's own jars in the client need. Its libraries do without the rest. */
  static final String FOR_CLIENT = "java.management,java.net.http,java.sql";

  /**
   * Excluded files. A JDK's cacerts often comes from the build machine, and a node uses Payara's
   * trust store. The native libraries would need X11 and ALSA.
   */
  private static final String EXCLUDED =
      "**/cacerts,**/jexec,**/libawt_xawt.so,**/libjawt.so,**/libsplashscreen.so,**/libjsound.so";

  static JavaRuntime linkInto(Path tree, String modules) throws IOException, InterruptedException {
    Path jdk = Path.of(System.getProperty("java.home"));
    Path home = tree.resolve(DIRECTORY);
    // No compression: the package is compressed anyway, and it would slow each start.
    Stage.output(
        tree,
        List.of(
            jdk + "/bin/jlink",
            "--add-modules=" + modules,
            "--exclude-files=" + EXCLUDED,
            "--no-header-files",
            "--no-man-pages",
            "--output=" + home));
    // Dump the base CDS archive here, because jlink would add a second one for heaps above 32 GB. A
    // fixed heap and collector make it reproducible.
    Stage.output(
        tree, List.of(home + "/bin/java", "-Xshare:dump", "-Xms128m", "-Xmx128m", "-XX:+UseG1GC"));
    if (Files.exists(jdk.resolve("NOTICE"))) {
      Files.copy(jdk.resolve("NOTICE"), home.resolve("legal/NOTICE"));
    }
    replaceLinks(home);
    return new JavaRuntime(System.getProperty("java.vendor"), Runtime.version().toString());
  }

  /** Replaces jlink's symlinks with copies: the tar and deb plugins treat links differently. */
  private static void replaceLinks(Path home) throws IOException {
    try (Stream<Path> all = Files.walk(home)) {
      for (Path link : all.filter(Files::isSymbolicLink).toList()) {
        byte[] content = Files.readAllBytes(link);
        Files.delete(link);
        Files.write(link, content);
      }
    }
  }

  /** Returns the version as security advisories name it, such as 25.0.3. */
  String release() {
    return version.split("[-+]", 2)[0];
  }
}
