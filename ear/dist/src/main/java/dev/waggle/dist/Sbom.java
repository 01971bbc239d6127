package dev.waggle.dist;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;

/** The SBOM as CycloneDX: each jar as a file with its checksum, and each library once. */
final class Sbom {
  private Sbom() {}

  /** Returns the SBOM as JSON. {@code others} are the libraries that are not jars. */
  static String of(
      String version, List<Jar> jars, List<Library> others, Optional<JavaRuntime> runtime) {
    ObjectNode sbom = JsonNodeFactory.instance.objectNode();
    sbom.put("bomFormat", "CycloneDX").put("specVersion", "1.5").put("version", 1);
    ObjectNode waggle = sbom.putObject("metadata").putObject("component");
    waggle.put("type", "application").put("name", "waggle").put("version", version);
    ArrayNode components = sbom.putArray("components");
    ArrayNode contents = sbom.putArray("dependencies");
    runtime.ifPresent(it -> describe(it, components.addObject()));
    Library.all(jars, others).forEach(library -> describe(library, components.addObject()));
    for (Jar jar : jars) {
      ObjectNode file = components.addObject();
      file.put("type", "file").put("bom-ref", jar.path()).put("name", jar.path());
      file.putArray("hashes").addObject().put("alg", "SHA-256").put("content", jar.sha256());
      ArrayNode inside = contents.addObject().put("ref", jar.path()).putArray("dependsOn");
      jar.libraries().forEach(library -> inside.add(library.packageUrl()));
    }
    return sbom.toPrettyString() + "\n";
  }

  private static void describe(JavaRuntime runtime, ObjectNode component) {
    component.put("type", "platform").put("bom-ref", JavaRuntime.DIRECTORY).put("name", "openjdk");
    component.put("version", runtime.version()).put("publisher", runtime.vendor());
    component.put("purl", "pkg:generic/openjdk@" + runtime.release());
    component.put("cpe", "cpe:2.3:a:oracle:openjdk:" + runtime.release() + ":*:*:*:*:*:*:*");
    component.putArray("licenses").addObject().put("expression", JavaRuntime.LICENCE);
  }

  private static void describe(Library library, ObjectNode component) {
    component.put("type", "library").put("bom-ref", library.packageUrl());
    component.put("name", library.name()).put("purl", library.packageUrl());
    if (!library.group().equals("npm")) {
      component.put("group", library.group());
    }
    if (!library.version().isEmpty()) {
      component.put("version", library.version());
    }
    if (!library.isWaggles()) {
      component.putArray("licenses").addObject().put("expression", library.licence());
    }
  }
}
