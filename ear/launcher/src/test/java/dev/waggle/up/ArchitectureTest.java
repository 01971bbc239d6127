package dev.waggle.up;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import dev.waggle.arch.Layering;
import dev.waggle.arch.Verdict;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The launcher's dependencies. The manager and the agent are not on its class path. */
class ArchitectureTest {
  private static final JavaClasses LAUNCHER = Verdict.production("dev.waggle.up");

  @Test
  void jackson_is_in_the_codec_only() {
    Layering.jacksonIsInTheCodecOnly().check(LAUNCHER);
  }

  @Test
  void no_static_field_changes() {
    Layering.noStaticFieldChanges().check(LAUNCHER);
  }

  /** A node's JVM has only {@code up.jar} and {@code http.jar} beside the server. */
  @Test
  void the_main_class_of_a_node_needs_only_the_http_client() {
    assertThat(neededBy(NodeLauncher.class))
        .isNotEmpty()
        .isSubsetOf("dev.waggle.node.HttpAnswer", "dev.waggle.node.LocalHttp");
  }

  /** The classes outside the launcher and the JDK that it uses, through any launcher class. */
  private static Set<String> neededBy(Class<?> main) {
    Set<String> needed = new TreeSet<>();
    Set<JavaClass> seen = new HashSet<>();
    Deque<JavaClass> open = new ArrayDeque<>(Set.of(LAUNCHER.get(main)));
    while (!open.isEmpty()) {
      JavaClass type = open.pop().getBaseComponentType();
      if (type.isPrimitive()) {
        continue;
      }
      if (!LAUNCHER.contain(type.getName())) {
        needed.add(type.getName());
      } else if (seen.add(type)) {
        type.getDirectDependenciesFromSelf().forEach(use -> open.add(use.getTargetClass()));
      }
    }
    needed.removeIf(name -> name.matches("(java|javax\\.management|org\\.jspecify)\\..*"));
    return needed;
  }
}
