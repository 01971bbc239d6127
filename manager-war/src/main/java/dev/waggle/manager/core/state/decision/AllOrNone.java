package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.EngineKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Several commands as one. Each sees what those before it did. The first refusal refuses all, and
 * the draft of a refused command is dropped.
 */
public final class AllOrNone implements Command<AllOrNone.Results> {
  private final List<Command<?>> commands;

  /** The results as text, in order. Its own text is what a repeated request is answered from. */
  public record Results(List<String> texts) {
    @Override
    public String toString() {
      return String.join(",", texts);
    }
  }

  private AllOrNone(List<Command<?>> commands) {
    this.commands = commands;
  }

  /** Of commands whose results have no comma in their text, such as ids. */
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
  public Optional<Results> again(String result) {
    return Optional.of(new Results(List.of(result.split(",", -1))));
  }

  /** The refusal of one among {@code count}, in plain text; the only one needs no number. */
  public static Rejection numbered(int number, int count, Rejection refusal) {
    String prefix = count == 1 ? "" : "request " + number + ": ";
    return new Rejection.ByEngine(kind(refusal), prefix + refusal.reason());
  }

  private static EngineKind kind(Rejection refusal) {
    if (refusal instanceof Rejection.ByStore store) {
      return switch (store.code()) {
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
    }
    return ((Rejection.ByEngine) refusal).kind();
  }
}
