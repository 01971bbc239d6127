package dev.waggle.cli.image;

import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.DockerCli;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.OwnEngine;
import dev.waggle.compose.convert.Build;
import dev.waggle.model.image.UploadTerms;
import java.util.List;
import java.util.Optional;

/** The engine on which a command builds, and how its images get into the swarm's store. */
interface BuildSite {
  DockerCli docker();

  /** Further options of {@code docker build}. */
  List<String> options(Build build);

  /** Fails if the manager would refuse the image, or has ended its build. */
  void check(String tag);

  /** What else may mend a failed build; empty or a sentence after a full stop. */
  String advice(Build build);

  /** Returns the stored name. */
  String store(String tag, String repository);

  /** The machine, for messages. */
  String name();

  default void close() {}

  /** The engine behind the connection to the swarm. */
  record OnManager(DockerCli docker, ImageApi api) implements BuildSite {
    @Override
    public List<String> options(Build build) {
      return List.of();
    }

    @Override
    public void check(String tag) {
      api.checkBeforeBuild(tag);
    }

    @Override
    public String advice(Build build) {
      return "";
    }

    @Override
    public String store(String tag, String repository) {
      return api.add(tag, Optional.of(repository));
    }

    @Override
    public String name() {
      return "the manager";
    }
  }

  /** The user's own engine, which builds for the swarm's platform unless the file names one. */
  record OnClient(OwnEngine engine, ImageApi api, String swarmPlatform) implements BuildSite {
    private static final String PLATFORM = "--platform=";

    private static Optional<String> written(Build build) {
      return build.options().stream()
          .filter(word -> word.startsWith(PLATFORM))
          .map(word -> word.substring(PLATFORM.length()))
          .findAny();
    }

    @Override
    public DockerCli docker() {
      return engine.docker();
    }

    @Override
    public List<String> options(Build build) {
      return written(build).isPresent() ? List.of() : List.of(PLATFORM + swarmPlatform);
    }

    @Override
    public void check(String tag) {}

    @Override
    public String advice(Build build) {
      String wanted = written(build).orElse(swarmPlatform);
      return (wanted + "/").startsWith(engine.platform() + "/")
          ? ""
          : ". The image is for %s, and the engine is %s: that needs buildx and QEMU (the packages docker-buildx and qemu-user-static), or WAGGLE_BUILD_HOST set to an engine of that platform"
              .formatted(wanted, engine.platform());
    }

    @Override
    public String store(String tag, String repository) {
      return new ImageUpload(api, docker()).send(tag, repository);
    }

    @Override
    public String name() {
      return "this machine";
    }

    @Override
    public void close() {
      docker().connection().close();
    }
  }

  /**
   * @param asked the value of {@code --build-on}
   */
  static BuildSite choose(Optional<String> asked, Caller caller, ImageApi api) {
    UploadTerms terms = api.uploadTerms();
    Optional<String> keyOf = terms.stack();
    if (asked.orElse(keyOf.isPresent() ? "client" : "manager").equals("manager")) {
      if (keyOf.isPresent()) {
        throw new Failure("a stack's key cannot build on the manager: leave out --build-on");
      }
      return new OnManager(new DockerCli(caller, api.connection()), api);
    }

    return new OnClient(OwnEngine.find(caller), api, terms.platform());
  }
}
