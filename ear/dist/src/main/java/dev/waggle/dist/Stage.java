package dev.waggle.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The step of the build between copying and packing. It adds the derived files to {@code
 * STAGE/tree}, which is an installation, to {@code STAGE/client}, and to its copy {@code
 * STAGE/linux-client}. It writes the package's control files to {@code STAGE/control}.
 *
 * <p>Arguments: the checkout, STAGE, the version, the build's fixed time, the package's maintainer,
 * the version of lit-html, the package's homepage or an empty word, its architecture. Any
 * architecture but {@code all} adds a {@link JavaRuntime} to the installation and to that copy.
 */
public final class Stage {
  /** Debian names the version in the second way, and other vendors in the third. */
  private static final String ANY_JAVA =
      "openjdk-25-jre-headless | java-runtime-headless (>= 25) | java25-runtime-headless";

  private final Path checkout;
  private final Path tree;
  private final String version;
  private final LocalDateTime time;
  private final Optional<JavaRuntime> runtime;

  private Stage(
      Path checkout, Path tree, String version, LocalDateTime time, Optional<JavaRuntime> runtime) {
    this.checkout = checkout;
    this.tree = tree;
    this.version = version;
    this.time = time;
    this.runtime = runtime;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path directory = Path.of(arguments[1]);
    LocalDateTime time = OffsetDateTime.parse(arguments[3]).toLocalDateTime();
    Path tree = directory.resolve("tree");
    String architecture = arguments[7];
    Optional<JavaRuntime> runtime =
        architecture.equals("all")
            ? Optional.empty()
            : Optional.of(JavaRuntime.linkInto(tree, JavaRuntime.FOR_NODE));
    Stage stage = new Stage(Path.of(arguments[0]), tree, arguments[2], time, runtime);
    stage.redate("lib/server/launch-micro.jar");
    stage.describeCommands();
    stage.describeLibraries(List.of(Library.of("npm", "lit-html", arguments[5])));
    stage.writeChecksums();
    stage.writeControl(directory.resolve("control"), arguments[4], arguments[6], architecture);
    stage.writeChangelog(directory.resolve("changelog.gz"), arguments[4]);
    String release = arguments[2].replaceFirst("\\+.*", "");
    stage.describeClient(directory.resolve("client"), release, Optional.empty());
    if (runtime.isPresent()) {
      Path client = directory.resolve("linux-client");
      stage.describeClient(
          client, stage.version, Optional.of(JavaRuntime.linkInto(client, JavaRuntime.FOR_CLIENT)));
    }
  }

  private void describeClient(Path directory, String itsVersion, Optional<JavaRuntime> itsJava)
      throws IOException {
    Stage client = new Stage(checkout, directory, itsVersion, time, itsJava);
    client.describeCommands();
    client.describeLibraries(List.of());
  }

  /** Resets the timestamps of a jar that Payara generates, so that the build is reproducible. */
  private void redate(String jar) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipInputStream in = new ZipInputStream(Files.newInputStream(tree.resolve(jar)));
        ZipOutputStream out = new ZipOutputStream(bytes)) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        ZipEntry dated = new ZipEntry(entry.getName());
        dated.setTimeLocal(time);
        out.putNextEntry(dated);
        in.transferTo(out);
      }
    }
    Files.write(tree.resolve(jar), bytes.toByteArray());
  }

  private void describeCommands() throws IOException {
    write("share/man/man1/waggle.1.gz", ManualPage.of(version, time.toLocalDate()));
    write("share/bash-completion/completions/waggle", Completion.bash());
    write("share/zsh/vendor-completions/_waggle", Completion.zsh());
  }

  private void describeLibraries(List<Library> others) throws IOException {
    List<Jar> jars = new ArrayList<>();
    for (String file : files(tree)) {
      if (Jar.isArchive(file) && !file.startsWith(JavaRuntime.DIRECTORY)) {
        jars.addAll(Jar.read(file, Files.readAllBytes(tree.resolve(file))));
      }
    }
    write("share/doc/waggle/sbom.cdx.json", Sbom.of(version, jars, others, runtime));
    write("share/doc/waggle/copyright", Copyright.list(Library.all(jars, others), runtime));
    write("share/doc/waggle/notices.gz", Copyright.notices(jars));
  }

  /** Lets {@code bin/waggle} detect a half-finished upgrade. SHA-256 would slow each start. */
  private void writeChecksums() throws IOException, InterruptedException {
    Path lib = tree.resolve("lib");
    write(
        "lib/checksums",
        output(lib, Stream.concat(Stream.of("cksum"), files(lib).stream()).toList()));
  }

  private void writeControl(Path control, String maintainer, String homepage, String architecture)
      throws IOException {
    Path sources = checkout.resolve("ear/dist/src/deb");
    String payara = Files.readString(tree.resolve("lib/server/domain.ready")).strip();
    Map<String, String> values =
        Map.of(
            "@VERSION@",
            debianVersion(),
            "@MAINTAINER@",
            maintainer,
            "Homepage: @HOMEPAGE@\n",
            homepage.isEmpty() ? "" : "Homepage: " + homepage + "\n",
            "@PAYARA@",
            payara,
            "@JAVA@",
            runtime.isPresent() ? "libc6, libstdc++6, zlib1g" : ANY_JAVA,
            "@ARCHITECTURE@",
            architecture,
            "@RUNTIME@",
            runtime.map(it -> ",\n and its own Java, OpenJDK " + it.release()).orElse(""),
            "@CLEAN@",
            Files.readString(tree.resolve("bin/waggle-clean")).strip(),
            "# shellcheck source=ear/dist/src/deb/settings.sh\n. settings.sh\n",
            Files.readString(sources.resolve("settings.sh")));
    Files.createDirectories(control);
    for (String name : List.of("control", "triggers", "postinst", "prerm", "postrm")) {
      String text = Files.readString(sources.resolve(name));
      for (Map.Entry<String, String> value : values.entrySet()) {
        text = text.replace(value.getKey(), value.getValue());
      }
      Files.writeString(control.resolve(name), text);
    }
    if (runtime.isPresent()) {
      Files.delete(control.resolve("triggers"));
    }
  }

  /** Debian requires a changelog in every package. This one points to the project's. */
  private void writeChangelog(Path file, String maintainer) throws IOException {
    String date =
        DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss '+0000'", Locale.ENGLISH)
            .format(time);
    write(
        file,
        """
        waggle (%s) unstable; urgency=medium

          * See /usr/share/doc/waggle/CHANGELOG.md for what has changed.

         -- %s  %s
        """
            .formatted(debianVersion(), maintainer, date));
  }

  /** For apt a tilde sorts before the release, and a hyphen after it. */
  private String debianVersion() {
    return version.replace('-', '~');
  }

  private void write(String name, String text) throws IOException {
    write(tree.resolve(name), text);
  }

  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    byte[] bytes = text.getBytes(UTF_8);
    Files.write(file, file.toString().endsWith(".gz") ? gzipped(bytes) : bytes);
  }

  /** Compresses like {@code gzip -9n}, as Debian's policy requires. */
  private static byte[] gzipped(byte[] plain) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out =
        new GZIPOutputStream(packed) {
          {
            def.setLevel(Deflater.BEST_COMPRESSION);
          }
        }) {
      out.write(plain);
    }
    byte[] bytes = packed.toByteArray();
    bytes[8] = 2; // the header's flag for that level, which the JDK never sets
    return bytes;
  }

  private static List<String> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile)
          .map(file -> directory.relativize(file).toString())
          .sorted()
          .toList();
    }
  }

  static String output(Path directory, List<String> command)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String text = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(command.get(0) + " failed in " + directory + "\n" + text);
    }
    return text;
  }
}
