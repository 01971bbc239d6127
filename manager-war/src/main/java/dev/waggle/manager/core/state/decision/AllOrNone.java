package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.EngineKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs several commands atomically. Each sees the changes of the earlier ones. The first refusal
 * refuses all, and the draft of a refused command is dropped.
 */
public final class AllOrNone implements Command<AllOrNone.Results> {
  private final List<Command<?>> commands;

  /** The results as text, in order. {@code toString} is stored to answer a retried request. */
  public record Results(List<String> texts) {
    @Override
    public String toString() {
      return String.join(",", texts);
    }
  }

  private AllOrNone(List<Command<?>> commands) {
    this.commands = commands;
  }

  /** Combines commands. The text of their results, usually an id, must contain no comma. */
  public static AllOrNone of(List<? extends Command<?>> commands) {
    return new AllOrNone(List.copyOf(commands));
  }

  @Override
  public Verdict<Results> decide(Draft draft, DecisionContext context) {
    List<String> texts = new ArrayList<>();
    for (Command<?> command : commands) {
      try {
        texts.add(String.valueOf(command.decide(draft, context).orThrow()));
      } catch (RejectedException refused) {
        return Verdict.refused(numbered(texts.size() + 1, commands.size(), refused.rejection()));
      }
    }
    return Verdict.accepted(new Results(List.copyOf(texts)));
  }

  @Override
  public Optional<Results> replayResult(String result) {
    return Optional.of(new Results(List.of(result.split(",", -1))));
  }

  /** Prefixes a refusal with the number of its request, unless there is only one request. */
  public static Rejection numbered(int number, int count, Rejection refusal) {
    String prefix = count == 1 ? "" : "request " + number + ": ";
    return new Rejection.ByEngine(kind(refusal), prefix + refusal.reason());
  }

  private static EngineKind kind(Rejection refusal) {
    return switch (refusal) {
      case Rejection.ByStore store ->
          switch (store.code()) {
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> EngineKind.BAD_PARAMETER;
            case UNAUTHENTICATED -> EngineKind.UNAUTHORIZED;
            case PERMISSION_DENIED -> EngineKind.FORBIDDEN;
            case NOT_FOUND -> EngineKind.NOT_FOUND;
            case ALREADY_EXISTS -> EngineKind.CONFLICT;
            case UNIMPLEMENTED -> EngineKind.NOT_IMPLEMENTED;
            case UNAVAILABLE -> EngineKind.UNAVAILABLE;
            case RESOURCE_EXHAUSTED, DEADLINE_EXCEEDED, INTERNAL, UNKNOWN ->
                refusal.equals(Rejection.outOfSequence()) ? EngineKind.CONFLICT : EngineKind.SYSTEM;
          };
      case Rejection.ByEngine byEngine -> byEngine.kind();
    };
  }
}
