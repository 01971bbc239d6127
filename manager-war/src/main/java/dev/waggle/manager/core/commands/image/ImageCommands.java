package dev.waggle.manager.core.commands.image;

import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.deciders.image.ImageReaper;
import dev.waggle.manager.core.deciders.image.ImageUsers;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Version;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StoredImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The commands for stored images. Each is safe to retry, and returns the name of its image. */
public final class ImageCommands {
  private static final int MAX_IMAGES = 1_000;

  /** For each stack, so that its key cannot stop the deploys of the others. */
  private static final int MAX_OF_KEYS = 300;

  private ImageCommands() {}

  /** Why adding would be refused, as far as that is known before the image is read. */
  public static Optional<Rejection> refusal(String repository) {
    return StoredImageName.isRepository(repository)
        ? Optional.empty()
        : Optional.of(
            Rejection.badParameter(
                "invalid repository \"%s\": use up to 128 lower-case letters and digits, separated by . _ - or /"
                    .formatted(Printable.line(repository))));
  }

  /**
   * Lists an image whose files are on the holder's disk. It then stays for half a day, or half an
   * hour if space is needed.
   */
  public static Command<String> add(String repository, ImageContent content, NodeId holder) {
    StoredImageName name = StoredImageName.of(repository, content.config().digest());
    return Command.of(
        Function.identity(),
        (draft, context) -> {
          ClusterState state = draft.state();
          Optional<Rejection> refusal =
              refusal(repository).or(() -> conflict(state, name, content));
          if (refusal.isPresent()) {
            return Verdict.refused(refusal.get());
          }
          OptionalLong expires =
              OptionalLong.of(context.clusterMillis() + ImageReaper.UNUSED_MILLIS);
          StoredImage image =
              state
                  .images()
                  .get(name.toString())
                  .orElseGet(() ->
                      new StoredImage(
                          name,
                          Version.NONE,
                          context.wallClock(),
                          content,
                          List.of(),
                          List.of(),
                          expires,
                          OptionalLong.empty()));
          // Only a near deadline moves, so that adding again usually writes nothing.
          boolean expiresSoon =
              image.expiresMillis().orElse(Long.MAX_VALUE)
                  < context.clusterMillis() + ImageReaper.UNUSED_MILLIS / 2;
          draft.put(
              reserve(expiresSoon ? image.withExpiresMillis(expires) : image, state, context));
          return setHolder(image.key(), holder, true).decide(draft, context);
        });
  }

  private static StoredImage reserve(StoredImage image, ClusterState state, DecisionContext now) {
    long left = image.reservedUntilMillis().orElse(0) - now.clusterMillis();
    return left > ImageReaper.RESERVED_MILLIS / 2 || ImageUsers.current(state).contains(image.key())
        ? image
        : image.withReservedUntilMillis(
            OptionalLong.of(now.clusterMillis() + ImageReaper.RESERVED_MILLIS));
  }

  /** Removes the images that only wait for their expiry, since this manager needs the space. */
  public static Command<String> makeRoom(NodeId manager) {
    return Command.of(
        Function.identity(),
        (draft, context) -> {
          ImageReaper.spare(draft.state(), manager, context).forEach(draft::remove);
          return Verdict.accepted("");
        });
  }

  private static Optional<Rejection> conflict(
      ClusterState state, StoredImageName name, ImageContent content) {
    Optional<StoredImage> known = state.images().get(name.toString());
    if (known.isPresent()) {
      return known.get().content().equals(content)
          ? Optional.empty()
          : Optional.of(
              Rejection.conflict(
                  "image " + name + " is stored with other content: use another repository"));
    }
    if (content.layers().size() > ImageContent.MAX_LAYERS) {
      return Optional.of(Rejection.badParameter(ImageContent.TOO_MANY_LAYERS));
    }
    String keys = StoredImageName.PREFIX + name.keyPrefix();
    if (!name.keyPrefix().isEmpty()
        && state.images().stream().filter(one -> one.key().startsWith(keys)).count()
            >= MAX_OF_KEYS) {
      return Optional.of(
          Rejection.conflict(
              "the keys of a stack store at most "
                  + MAX_OF_KEYS
                  + " images: wait until unused ones expire after a day, or ask an administrator to remove some with \"waggle image rm\""));
    }
    return state.images().size() < MAX_IMAGES
        ? Optional.empty()
        : Optional.of(
            Rejection.conflict(
                "a swarm stores at most "
                    + MAX_IMAGES
                    + " images: remove some with \"waggle image rm\""));
  }

  /** Records whether the manager has all files of the image. An unknown image is ignored. */
  public static Command<String> setHolder(String name, NodeId manager, boolean holds) {
    return Command.of(
        Function.identity(),
        (draft, _) -> {
          if (holds && draft.state().nodes().get(manager).filter(ImageCopies::mayHold).isEmpty()) {
            return Verdict.refused(
                Rejection.conflict("node " + manager + " is no longer a manager: use another one"));
          }
          draft
              .state()
              .images()
              .get(name)
              .ifPresent(image ->
                  draft.put(
                      image.withHolders(
                          Stream.concat(image.holders().stream(), Stream.of(manager))
                              .distinct()
                              .filter(node -> holds || !node.equals(manager))
                              .toList())));
          return Verdict.accepted(name);
        });
  }

  /**
   * Removes an image that no service, live task or plain rollback needs. Older revisions may name
   * it.
   */
  public static Command<String> remove(String name) {
    return Command.of(
        Function.identity(),
        (draft, _) -> {
          ClusterState state = draft.state();
          Optional<StoredImage> image = state.images().get(name);
          if (image.isEmpty()) {
            return Verdict.refused(Rejection.notFound("image", name));
          }
          Optional<Rejection> refusal =
              inUse(name, "service", ImageUsers.services(state))
                  .or(() -> inUse(name, "stack", ImageUsers.stacks(rollbackTargets(state))));
          if (refusal.isEmpty()) {
            draft.remove(image.get());
          }
          return Verdict.of(name, refusal);
        });
  }

  /** A stack that has drifted returns to its newest revision, any other to the last good one. */
  private static Stream<StackRevision> rollbackTargets(ClusterState state) {
    return state.stackRevisions().stream()
        .map(StackRevision::stack)
        .distinct()
        .filter(state::hasStack)
        .map(state::revisionsOf)
        .flatMap(all -> Stream.concat(all.stream().limit(1), Stack.lastGood(all).stream()));
  }

  private static Optional<Rejection> inUse(
      String name, String kind, Map<String, Set<String>> users) {
    return Optional.ofNullable(users.get(name))
        .map(names ->
            Rejection.conflict(
                "image %s is needed to run or roll back %s %s: update or remove %s first"
                    .formatted(
                        name,
                        Words.plural(names.size(), kind),
                        Words.names(List.copyOf(names)),
                        Words.form(names.size(), "it", "them"))));
  }
}
