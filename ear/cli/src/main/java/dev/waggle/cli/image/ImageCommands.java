package dev.waggle.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Columns;
import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.model.image.ImageSummary;
import dev.waggle.model.meta.Words;
import dev.waggle.protocol.Paths;
import java.net.URLEncoder;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code waggle image}. */
public final class ImageCommands {
  private ImageCommands() {}

  @Command(name = "image add")
  public static final class Add extends SwarmCommand {
    @Parameters(index = "0", paramLabel = "IMAGE")
    String source = "";

    @Option(names = "--repository", paramLabel = "NAME")
    Optional<String> repository = Optional.empty();

    @Override
    public int run(Invocation call) {
      try (Connection connection = target.dockerTarget(call.caller())) {
        call.terminal()
            .print(
                new ImageApi(connection, call.terminal()::printProgress).add(source, repository));
        return 0;
      }
    }
  }

  @Command(name = "image ls")
  public static final class Ls extends SwarmCommand {
    @Option(names = "--format", paramLabel = "text|json")
    String format = "";

    @Override
    public int run(Invocation call) {
      try (Connection connection = target.dockerTarget(call.caller())) {
        if (format.equals("json")) {
          call.terminal().printDocument(connection.get(Paths.IMAGES));
          return 0;
        }
        List<ImageSummary> images = connection.list(Paths.IMAGES, ImageSummary.class);
        if (images.isEmpty()) {
          call.terminal().print("No stored images. \"docker image ls\" lists those of the engine.");
        }
        Columns.of("NAME CREATED SIZE PLATFORM COPIES SERVICES", 6, images.stream().map(Ls::row))
            .forEach(call.terminal()::print);
        return 0;
      }
    }

    private static List<String> row(ImageSummary image) {
      boolean onlyInHistory = image.services().isEmpty() && !image.stacks().isEmpty();
      return List.of(
          image.name(),
          image.createdAt().truncatedTo(ChronoUnit.SECONDS).toString(),
          Words.bytes(image.size()),
          image.platform(),
          image.copies().isEmpty() ? "none" : String.join(",", image.copies()),
          onlyInHistory
              ? "(revisions of " + String.join(",", image.stacks()) + ")"
              : String.join(",", image.services()));
    }
  }

  @Command(name = "image rm")
  public static final class Rm extends SwarmCommand {
    @Parameters(arity = "1..*", paramLabel = "IMAGE")
    @Matches(regex = "waggle\\.invalid/.+", expected = "a name from \"waggle image ls\"")
    List<String> names = new ArrayList<>();

    @Override
    public int run(Invocation call) {
      int status = 0;
      try (Connection connection = target.dockerTarget(call.caller())) {
        for (String name : names) {
          try {
            connection.delete(Paths.IMAGES + "?name=" + URLEncoder.encode(name, UTF_8));
            call.terminal().print(name);
          } catch (Failure e) {
            call.terminal().printErr(e.line());
            status = e.status;
          }
        }
      }
      return status;
    }
  }
}
