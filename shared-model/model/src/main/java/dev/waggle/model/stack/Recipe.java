package dev.waggle.model.stack;

import dev.waggle.model.spec.Payload;
import java.lang.module.ModuleDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Compose files that come with Waggle, together with their configs and build context. A project
 * names them as {@code waggle:NAME}. A revision stores all of it, so that a later client can build
 * what is deployed.
 *
 * @param version that of the Waggle which has brought it
 * @param packed a {@link DirectoryArchive}
 */
public record Recipe(String name, String version, Payload packed) {
  public static final String PREFIX = "waggle:";

  public static Recipe of(String name, String version, Map<String, Payload> files) {
    DirectoryArchive archive = new DirectoryArchive(name, new TreeMap<>());
    files.forEach((file, bytes) ->
        archive.entries().put(file, new DirectoryArchive.Entry(DirectoryArchive.Kind.FILE, bytes)));
    return new Recipe(name, version, archive.pack());
  }

  /** Whether the path, such as {@code waggle:postgres/single.yaml}, leads into a recipe. */
  public static boolean isPath(String path) {
    return path.startsWith(PREFIX);
  }

  public static Optional<Recipe> named(String name, List<Recipe> all) {
    return all.stream().filter(recipe -> recipe.name.equals(name)).findFirst();
  }

  /** By their names, which have no slash. A damaged recipe has none. */
  public Map<String, Payload> files() {
    Map<String, Payload> files = new TreeMap<>();
    DirectoryArchive.unpack(packed).stream()
        .flatMap(archive -> archive.entries().entrySet().stream())
        .filter(file ->
            file.getValue().kind() == DirectoryArchive.Kind.FILE && !file.getKey().contains("/"))
        .forEach(file -> files.put(file.getKey(), file.getValue().bytes()));
    return files;
  }

  public boolean hasVersion() {
    return version.matches("\\d{1,4}(\\.\\d{1,4}){1,2}(-\\w{1,20})?");
  }

  boolean isBefore(Recipe other) {
    return ModuleDescriptor.Version.parse(version)
            .compareTo(ModuleDescriptor.Version.parse(other.version))
        < 0;
  }
}
