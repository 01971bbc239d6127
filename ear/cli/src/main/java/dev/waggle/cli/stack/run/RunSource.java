package dev.waggle.cli.stack.run;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.image.ImageBuilder;
import dev.waggle.cli.stack.LoginOption;
import dev.waggle.cli.stack.PlanOptions;
import dev.waggle.cli.stack.StackChoice;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.cli.stack.checkout.Project;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackName;
import dev.waggle.model.validation.ImageReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What a run is made from: the deployed service, or the files. */
final class RunSource {
  @Option(names = "--build")
  boolean build;

  @Option(names = "--build-on", paramLabel = "client|manager")
  Optional<String> buildOn = Optional.empty();

  @Option(names = "--keep")
  boolean keep;

  @Option(names = "--profile", paramLabel = "NAME")
  List<String> profiles = new ArrayList<>();

  @Option(names = "--resolve-image", paramLabel = "always|changed|never")
  Optional<String> resolveImage = Optional.empty();

  @Mixin final LoginOption registryAuth = new LoginOption();

  /**
   * @param service its name in the swarm
   * @param project empty for a run of the deployed service
   */
  record Chosen(String stack, String service, Optional<DeployRequest> project) {}

  /** If the files are chosen, this builds the service's image. */
  Chosen choose(StackChoice choice, String typed, Invocation call, StackApi api) {
    String stack = choice.name(call, api);
    List<Service> all = choice.services(call, api, List.of());
    List<String> names = List.of(stack + "_" + typed, typed);
    Optional<Service> deployed =
        names.stream()
            .flatMap(name -> all.stream().filter(one -> one.name().equals(name)))
            .findFirst();
    String service = deployed.map(Service::name).orElse(names.getFirst());
    Project project = choice.project(call);
    Dialect dialect = api.dialect(stack);
    project.choose(profiles);
    PlanOptions.keep(project, api.defaults(stack), dialect, keep);
    project.enable(StackName.shortName(stack, service), stack, dialect);
    LoadedStack loaded = project.load(Optional.of(stack), dialect);
    Optional<ServiceSpec> written = loaded.service(service);
    if (deployed.isPresent() && !build) {
      written.ifPresent(spec -> noteOtherImage(spec, deployed.get().spec(), call.terminal()));
      return new Chosen(stack, service, Optional.empty());
    }
    if (written.isEmpty()) {
      call.terminal().printErr(loaded.notes().stream().filter(Note::isError).toList());
      throw new Failure(
          deployed.isPresent()
              ? "the Compose file has no service %s: leave out --build to run it as it is deployed"
                  .formatted(typed)
              : "stack %s has no service %s: use one of %s, or one of its Compose file"
                  .formatted(
                      stack,
                      typed,
                      all.stream().map(StackChoice::shortName).collect(Collectors.joining(", "))));
    }
    PlanOptions options = new PlanOptions();
    options.name = Optional.of(stack);
    options.serviceToRun = Optional.of(service);
    options.build = build;
    options.builds.buildOn = buildOn;
    options.resolveImage = resolveImage;
    project.alsoBuild(_ -> build);
    try (ImageBuilder builder = new ImageBuilder(call, api.connection(), false)) {
      return new Chosen(
          stack,
          service,
          Optional.of(options.load(project, call, api, registryAuth.logins(call), builder).body()));
    }
  }

  /** Only a build would tell whether a service without {@code image} has changed. */
  private static void noteOtherImage(ServiceSpec written, ServiceSpec deployed, Terminal terminal) {
    String image = written.labelsOrEmpty().getOrDefault(Labels.STACK_IMAGE, "");
    String running =
        BuiltImages.storedImage(deployed)
            .map(stored -> deployed.labelsOrEmpty().getOrDefault(Labels.STACK_IMAGE, stored))
            .orElse(deployed.imageOrEmpty());
    String compared =
        ImageReference.hasDigest(image) ? running : ImageReference.withoutDigest(running);
    if (ImageReference.repository(image).isPresent()
        && BuiltImages.storedImage(written).filter(image::equals).isEmpty()
        && !ImageReference.key(image).equals(ImageReference.key(compared))) {
      terminal.printErr(
          "the file has the image %s, but this run takes the deployed %s: --build takes the file's"
              .formatted(image, compared));
    }
  }
}
