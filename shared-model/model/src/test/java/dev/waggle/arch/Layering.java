package dev.waggle.arch;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The ArchUnit rules for dependencies. They match packages below {@code dev.waggle} by role ({@code
 * core}, {@code adapter}, {@code app}), so the same rule can be run on the production code and on a
 * planted violation.
 */
public final class Layering {
  private static final String CORE = "dev.waggle..core..";
  private static final String ADAPTER = "dev.waggle..adapter..";
  private static final String APP = "dev.waggle..app..";
  private static final String MODEL = "dev.waggle..model..";
  private static final String PROTOCOL = "dev.waggle.protocol..";
  private static final String JSPECIFY = "org.jspecify.annotations";

  private static final Set<String> ALLOWED_OF_SYSTEM = Set.of("arraycopy", "lineSeparator");

  private Layering() {}

  /** The model and the manager-agent protocol depend only on the JDK and each other. */
  public static ArchRule modelUsesTheJdkOnly() {
    return classes()
        .that(resideInAnyPackage(MODEL, PROTOCOL))
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(MODEL, PROTOCOL, "java..", JSPECIFY)
        .allowEmptyShould(true);
  }

  /** In the shared modules only the {@code json} package uses Jackson. */
  public static ArchRule jacksonIsInTheCodecOnly() {
    return noClasses()
        .that()
        .resideOutsideOfPackage("dev.waggle..json..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("com.fasterxml.jackson..")
        .allowEmptyShould(true);
  }

  /** The Compose loader runs on managers, so it must not read local files or variables. */
  public static ArchRule composeReadsOnlyItsSources() {
    String compose = "dev.waggle..compose..";
    return noClasses()
        .that()
        .resideInAPackage(compose)
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                    "java.nio.file..",
                    "java.nio.channels..",
                    "java.net..",
                    "javax..",
                    "dev.waggle.node..")
                .or(nameMatching("java\\.io\\..*File.*|org\\.snakeyaml\\..*\\.Load"))
                .or(new ImpureType()))
        .orShould()
        .accessTargetWhere(new ImpureAccess());
  }

  /** The core uses only the model and plain values: no library, no I/O, no concurrency. */
  public static ArchRule coreUsesOnlyItsOwn() {
    DescribedPredicate<JavaClass> always =
        resideInAnyPackage(
                CORE,
                MODEL,
                PROTOCOL,
                JSPECIFY,
                "java.lang..",
                "java.math",
                "java.time..",
                "java.util",
                "java.util.function",
                "java.util.stream",
                "java.util.regex",
                "java.nio",
                "java.nio.charset")
            .or(new Primitive());
    ArchRule outsideState =
        classes()
            .that(resideInAPackage(CORE))
            .and()
            .resideOutsideOfPackage("dev.waggle..core.state")
            .should()
            .onlyDependOnClassesThat(always)
            .allowEmptyShould(true);
    ArchRule state =
        classes()
            .that()
            .resideInAPackage("dev.waggle..core.state")
            .should()
            .onlyDependOnClassesThat(always.or(resideInAPackage("org.pcollections..")))
            .allowEmptyShould(true);
    return CompositeArchRule.of(outsideState).and(state).as("core uses only its own");
  }

  /** The core gets time, ids and randomness as arguments, and is single-threaded. */
  public static ArchRule coreHasNoClockNoChanceNoThread() {
    ArchRule calls =
        noClasses()
            .that()
            .resideInAPackage(CORE)
            .should()
            .accessTargetWhere(new ImpureAccess())
            .allowEmptyShould(true);
    ArchRule types =
        noClasses()
            .that()
            .resideInAPackage(CORE)
            .should()
            .dependOnClassesThat(new ImpureType())
            .allowEmptyShould(true);
    ArchRule locks =
        methods()
            .that()
            .areDeclaredInClassesThat()
            .resideInAPackage(CORE)
            .should()
            .notHaveModifier(JavaModifier.SYNCHRONIZED)
            .allowEmptyShould(true);
    return CompositeArchRule.of(calls)
        .and(types)
        .and(locks)
        .as("core has no clock, no chance, no thread");
  }

  /** The packages of the core form no cycle. */
  public static ArchRule coreHasNoCycles() {
    return slices()
        .matching("dev.waggle..core.(**)")
        .should()
        .beFreeOfCycles()
        .allowEmptyShould(true);
  }

  /** Adapters do not import each other. They communicate through the core's types. */
  public static ArchRule adaptersDoNotKnowEachOther() {
    return slices()
        .matching("dev.waggle..adapter.(*)..")
        .should()
        .notDependOnEachOther()
        .allowEmptyShould(true);
  }

  /** No package outside {@code app}, the composition root, imports it. */
  public static ArchRule nobodyImportsTheApp() {
    return noClasses()
        .that()
        .resideOutsideOfPackage(APP)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(APP)
        .allowEmptyShould(true);
  }

  /** The subpackages of {@code app} do not import {@code app} itself, and form no cycle. */
  public static ArchRule packagesOfTheAppStayApart() {
    ArchRule wiring =
        noClasses()
            .that()
            .resideInAPackage("dev.waggle..app.*..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.waggle..app")
            .allowEmptyShould(true);
    ArchRule cycles =
        slices().matching("dev.waggle..app.(*)..").should().beFreeOfCycles().allowEmptyShould(true);
    return CompositeArchRule.of(wiring).and(cycles).as("packages of the app stay apart");
  }

  /** Only {@code app} and the owning adapter may name a class that implements a core port. */
  public static ArchRule onlyTheAppNamesImplementations() {
    return classes()
        .that()
        .resideOutsideOfPackage(APP)
        .should(new NameNoImplementation())
        .allowEmptyShould(true);
  }

  /** Only {@code adapter} and {@code app} use frameworks, and only the history uses JPA. */
  public static ArchRule frameworksStayAtTheEdge() {
    ArchRule frameworks =
        noClasses()
            .that()
            .resideOutsideOfPackages(ADAPTER, APP)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "jakarta..", "org.jgroups..", "io.netty..", "com.github.dockerjava..")
            .allowEmptyShould(true);
    ArchRule entities =
        noClasses()
            .that()
            .resideOutsideOfPackage("dev.waggle..adapter.history..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("jakarta.persistence..")
            .allowEmptyShould(true);
    return CompositeArchRule.of(frameworks).and(entities).as("frameworks stay at the edge");
  }

  /** Dependencies are injected through constructors, not fields. */
  public static ArchRule noFieldIsInjected() {
    return noFields()
        .should()
        .beAnnotatedWith("jakarta.inject.Inject")
        .orShould()
        .beAnnotatedWith("jakarta.annotation.Resource")
        .orShould()
        .beAnnotatedWith("jakarta.ws.rs.core.Context")
        .orShould()
        .beAnnotatedWith("jakarta.persistence.PersistenceContext")
        .allowEmptyShould(true);
  }

  /** A REST resource serves concurrent requests, so all of its fields are final. */
  public static ArchRule resourcesKeepNothing() {
    return fields()
        .that()
        .areDeclaredInClassesThat()
        .areAnnotatedWith("jakarta.ws.rs.Path")
        .should()
        .beFinal()
        .allowEmptyShould(true);
  }

  /** All static fields are final. */
  public static ArchRule noStaticFieldChanges() {
    return fields().that().areStatic().should().beFinal().allowEmptyShould(true);
  }

  /**
   * Asynchronous work names its executor. On two cores the common pool has one thread, and another
   * application of the server may block it.
   */
  public static ArchRule asyncStagesNameTheirExecutor() {
    return noClasses().should().callMethodWhere(new OnTheCommonPool());
  }

  private static final class OnTheCommonPool extends DescribedPredicate<JavaMethodCall> {
    OnTheCommonPool() {
      super("is asynchronous and has no executor");
    }

    @Override
    public boolean test(JavaMethodCall call) {
      return call.getTargetOwner().isAssignableTo(CompletionStage.class)
          && (call.getName().endsWith("Async") || call.getName().equals("delayedExecutor"))
          && call.getTarget().getRawParameterTypes().stream()
              .noneMatch(type -> type.isEquivalentTo(Executor.class));
    }
  }

  private static final class Primitive extends DescribedPredicate<JavaClass> {
    Primitive() {
      super("are primitive");
    }

    @Override
    public boolean test(JavaClass type) {
      return type.getBaseComponentType().isPrimitive();
    }
  }

  private static final class ImpureAccess extends DescribedPredicate<JavaAccess<?>> {
    ImpureAccess() {
      super("gives the time, chance or the process");
    }

    @Override
    public boolean test(JavaAccess<?> access) {
      AccessTarget target = access.getTarget();
      String owner = target.getOwner().getName();
      if (owner.equals("java.lang.System")) {
        return !ALLOWED_OF_SYSTEM.contains(target.getName());
      }
      return (owner.startsWith("java.time.") && target.getName().equals("now"))
          || (owner.equals("java.util.UUID") && target.getName().equals("randomUUID"))
          || (owner.equals("java.util.Collections")
              && target.getFullName().equals("java.util.Collections.shuffle(java.util.List)"))
          || (owner.equals("java.lang.Math") && target.getName().equals("random"));
    }
  }

  private static final class ImpureType extends DescribedPredicate<JavaClass> {
    private static final Set<String> NAMES =
        Set.of(
            "java.time.Clock",
            "java.util.Random",
            "java.util.SplittableRandom",
            "java.util.Timer",
            "java.util.TimerTask",
            "java.util.Scanner",
            "java.lang.Thread",
            "java.lang.ThreadLocal",
            "java.lang.ThreadGroup",
            "java.lang.Process",
            "java.lang.ProcessBuilder",
            "java.lang.Runtime");

    ImpureType() {
      super("are clocks, sources of chance, threads or locks");
    }

    @Override
    public boolean test(JavaClass type) {
      return NAMES.contains(type.getName())
          || type.getPackageName().startsWith("java.util.concurrent")
          || type.getPackageName().startsWith("java.util.random");
    }
  }

  private static final class NameNoImplementation extends ArchCondition<JavaClass> {
    private final DescribedPredicate<JavaClass> adapter = resideInAPackage(ADAPTER);
    private final DescribedPredicate<JavaClass> port =
        resideInAPackage(CORE).and(JavaClass.Predicates.INTERFACES);

    NameNoImplementation() {
      super("name no implementation of a port of the core");
    }

    @Override
    public void check(JavaClass type, ConditionEvents events) {
      for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
        JavaClass target = dependency.getTargetClass();
        if (adapter.test(target)
            && !adapterOf(target).equals(adapterOf(type))
            && target.getAllRawInterfaces().stream().anyMatch(port)) {
          events.add(SimpleConditionEvent.violated(dependency, dependency.getDescription()));
        }
      }
    }

    /** The package below {@code adapter}, or the class's own elsewhere. */
    private static String adapterOf(JavaClass type) {
      return type.getPackageName().replaceFirst("(\\.adapter\\.\\w+)\\..*", "$1");
    }
  }
}
