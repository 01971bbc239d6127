package dev.waggle.manager.core.commands.stack;

import static dev.waggle.model.spec.network.NetworkAttachmentConfig.INTERFACE_NAME;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.decision.NodeNames;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Says where a stack's {@code interface_name} has no effect. */
public final class InterfaceNames {
  /** The versions of the engines before 28. */
  private static final Pattern OLDER = Pattern.compile("(1?\\d|2[0-7])\\..*");

  private InterfaceNames() {}

  /** Older versions ignored the key. A file that they have deployed restarts nothing for it. */
  public static DesiredStack fit(Stack stack, DesiredStack wanted) {
    boolean isSameFile =
        texts(stack.newest().flatMap(StackRevision::source)).equals(texts(wanted.source()));
    List<Note> notes = new ArrayList<>(wanted.notes());
    List<ServiceSpec> services = new ArrayList<>(wanted.services());
    for (ServiceSpec spec : wanted.services().stream().filter(InterfaceNames::hasAny).toList()) {
      Note place = wanted.places().getOrDefault(spec.nameOrEmpty(), Note.warning(""));
      List<Node> older =
          stack.state().nodes().stream()
              .filter(DataGroup.allowedFor(List.of(spec)))
              .filter(node ->
                  node.description()
                      .engine()
                      .engineVersion()
                      .filter(OLDER.asMatchPredicate())
                      .isPresent())
              .toList();
      if (isSameFile
          && stack.service(spec.nameOrEmpty()).filter(old -> !hasAny(old.spec())).isPresent()) {
        services.set(services.indexOf(spec), withoutAny(spec));
        notes.add(
            place.withMessage(
                Note.Level.INFO,
                "interface_name takes effect with the next change of the Compose file, and restarts the tasks then"));
      } else if (!older.isEmpty()) {
        notes.add(
            place.withMessage(
                Note.Level.INFO,
                "interface_name has no effect on %s: upgrade Docker Engine to 28 there"
                    .formatted(NodeNames.of(older))));
      }
    }
    return wanted.withServices(services).withNotes(notes);
  }

  private static List<Payload> texts(Optional<KeptSource> kept) {
    return kept.stream()
        .flatMap(one -> one.composeFiles().stream().map(one.source().files()::get))
        .toList();
  }

  private static boolean hasAny(ServiceSpec spec) {
    return spec.taskNetworks().stream()
        .anyMatch(on -> on.driverOpts().orElse(Map.of()).containsKey(INTERFACE_NAME));
  }

  private static ServiceSpec withoutAny(ServiceSpec spec) {
    List<NetworkAttachmentConfig> networks = new ArrayList<>();
    for (NetworkAttachmentConfig on : spec.taskNetworks()) {
      Map<String, String> options = new TreeMap<>(on.driverOpts().orElse(Map.of()));
      options.remove(INTERFACE_NAME);
      networks.add(on.withDriverOpts(options.isEmpty() ? Optional.empty() : Optional.of(options)));
    }
    return spec.withTaskTemplate(spec.taskTemplateOrEmpty().withNetworks(Optional.of(networks)));
  }
}
