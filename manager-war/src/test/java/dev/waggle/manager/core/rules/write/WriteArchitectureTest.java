package dev.waggle.manager.core.rules.write;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.lang.ArchRule;
import dev.waggle.arch.Verdict;
import dev.waggle.model.object.ServiceBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Only this package writes a service's spec, and its rules name every cause. */
class WriteArchitectureTest {
  private static final String PACKAGE = SpecWrite.class.getPackageName();

  /** These make a copy of a service to show, measure or read it. They never store the copy. */
  private static final String READERS =
      ".*\\.(ServicesResource|KeyScope|ServiceForms|PastServices|Capacity|TaskFactory)";

  private static final ArchRule ONE_PATH =
      noClasses()
          .that()
          .resideOutsideOfPackage(PACKAGE)
          .and()
          .haveNameNotMatching(READERS)
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "it sets a service's spec", WriteArchitectureTest::setsSpec))
          .because("every write must pass the rules: use SpecWrite");

  private static boolean setsSpec(JavaAccess<?> access) {
    return access.getTargetOwner().isEquivalentTo(ServiceBuilder.class)
        ? access.getName().matches("Service|spec|previousSpec")
        : access.getTargetOwner().isAssignableTo(ServiceBuilder.With.class)
            && access.getName().matches("<init>|with.*Spec");
  }

  @Test
  void nothing_else_writes_a_spec() {
    ONE_PATH.check(Verdict.production("dev.waggle.manager"));
  }

  @Test
  void each_way_to_write_a_spec_is_found() {
    Verdict.assertFinds(
        ONE_PATH,
        "write",
        "byWither",
        "byPreviousSpec",
        "byReference",
        "byBuilder",
        "byConstructor");
  }

  /** Without a default, a new cause does not compile until every rule names it. */
  @Test
  void every_rule_switches_over_the_cause_without_a_default() throws IOException {
    List<MatchResult> rules =
        Pattern.compile("(\\w+Rules)::(\\w+)").matcher(source("SpecWrite")).results().toList();
    assertThat(rules).isNotEmpty();
    for (MatchResult rule : rules) {
      String source = source(rule.group(1));
      int start = source.indexOf(" " + rule.group(2) + "(SpecWrite");
      assertThat(source.substring(start, source.indexOf("\n  }", start)))
          .containsPattern("(return|=)\\s+switch \\(write.cause\\(\\)\\)")
          .doesNotContain("default ->");
    }
  }

  private static String source(String type) throws IOException {
    return Files.readString(Path.of("src/main/java", PACKAGE.replace('.', '/'), type + ".java"));
  }
}
