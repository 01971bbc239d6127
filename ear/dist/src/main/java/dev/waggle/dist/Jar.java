package dev.waggle.dist;

import dev.waggle.model.meta.Sha256;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * A jar, WAR or RAR that is shipped. The files are read, not Maven's dependencies: to Maven the
 * server with its 300 jars is one artifact.
 *
 * @param path the path in the installation; {@code !/} separates nested jars
 * @param notices the texts of its own licence and notice files
 */
record Jar(String path, String sha256, List<Library> libraries, List<String> notices) {
  private static final List<List<String>> UNLABELLED = Table.read("unlabelled");
  private static final Pattern ARCHIVE =
      Pattern.compile("(?:.*/)?([^/]+?)(?:-([0-9][^/]*))?\\.[jwr]ar");
  private static final Pattern NOTICE =
      Pattern.compile("(?i)(.*/)?[^/.]*(licen[cs]e|notice)[^/.]*(\\.txt|\\.md|\\.markdown)?");
  private static final String MANIFEST = "META-INF/MANIFEST.MF";

  static boolean isArchive(String path) {
    return ARCHIVE.matcher(path).matches();
  }

  /** Reads a jar and all jars nested in it. */
  static List<Jar> read(String path, byte[] bytes) throws IOException {
    SortedMap<String, byte[]> entries = relevantEntries(bytes);
    List<Library> libraries = new ArrayList<>(fromTable(path, entries));
    List<String> notices = new ArrayList<>();
    List<Jar> jars = new ArrayList<>();
    for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
      if (isArchive(entry.getKey())) {
        jars.addAll(read(path + "!/" + entry.getKey(), entry.getValue()));
      } else if (entry.getKey().endsWith("/pom.properties")) {
        libraries.add(fromPom(entry.getValue()));
      } else if (!entry.getKey().equals(MANIFEST)) {
        notices.add(new String(entry.getValue(), StandardCharsets.UTF_8).replace("\r", "").strip());
      }
    }
    if (libraries.isEmpty()) {
      throw new IllegalStateException(
          path + " does not say what it is: add a row to the table unlabelled in ear/dist");
    }
    jars.add(0, new Jar(path, Sha256.hex(bytes), libraries.stream().distinct().toList(), notices));
    return jars;
  }

  private static SortedMap<String, byte[]> relevantEntries(byte[] bytes) throws IOException {
    SortedMap<String, byte[]> entries = new TreeMap<>();
    try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(bytes))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        String name = entry.getName();
        if (!name.endsWith(".class")
            && (name.equals(MANIFEST)
                || name.endsWith("/pom.properties")
                || isArchive(name)
                || NOTICE.matcher(name).matches())) {
          entries.put(name, zip.readAllBytes());
        }
      }
    }
    return entries;
  }

  private static Library fromPom(byte[] pom) throws IOException {
    Properties label = new Properties();
    label.load(new ByteArrayInputStream(pom));
    return Library.of(
        label.getProperty("groupId", ""),
        label.getProperty("artifactId", ""),
        label.getProperty("version", ""));
  }

  private static List<Library> fromTable(String path, Map<String, byte[]> entries)
      throws IOException {
    Matcher file = ARCHIVE.matcher(path);
    String name = file.matches() ? file.group(1) : path;
    for (List<String> row : UNLABELLED) {
      if (name.matches(row.get(0))) {
        String[] id = row.get(1).split(":", 2);
        return List.of(
            id.length == 2
                ? Library.of(id[0], id[1], "")
                : Library.of(
                    id[0], name, file.group(2) != null ? file.group(2) : versionIn(entries)));
      }
    }
    return List.of();
  }

  private static String versionIn(Map<String, byte[]> entries) throws IOException {
    Attributes manifest =
        new Manifest(new ByteArrayInputStream(entries.getOrDefault(MANIFEST, new byte[0])))
            .getMainAttributes();
    return Optional.ofNullable(manifest.getValue("Implementation-Version"))
        .or(() -> Optional.ofNullable(manifest.getValue("Bundle-Version")))
        .orElse("")
        .replace(".RELEASE", "");
  }
}
