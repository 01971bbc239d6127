package dev.waggle.manager.core.commands.session;

import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.ConsoleSession;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tracks which console session created which login link. A session stores its whole chain of
 * creators ("makers"), so the chain survives when sessions in the middle end.
 */
public final class LinkCreators {
  static final int MAX_CHAIN_LENGTH = 16;

  /** The width of the history's actor column. */
  private static final int MAX_ACTOR_LENGTH = 200;

  private static final Pattern ACTOR_FORMAT =
      Pattern.compile(
          "(%1$s)(?: \\(by (%1$s)(?: via %1$s)?\\))? @ .*".formatted(ConsoleSession.NAME));

  private LinkCreators() {}

  /** Returns the link with the maker's chain, extended by the maker itself. */
  static ConsoleSession withMaker(ConsoleSession maker, ConsoleSession link) {
    return link.withMakers(
            Optional.of(Stream.concat(of(maker).stream(), Stream.of(maker.id())).toList()))
        .withMakersLost(hasUnknownMakers(maker) ? Optional.of(true) : Optional.empty());
  }

  /** Returns the session's stored makers, oldest first. */
  public static List<ConsoleSessionId> of(ConsoleSession session) {
    return session.makers().orElse(List.of());
  }

  /**
   * Returns the links and sessions that must end when the session {@code id} ends: those that it
   * made, and, to be safe, those with unknown makers that it could have made.
   *
   * @param maker the session with that id, unless it is gone
   */
  public static List<ConsoleSession> madeBy(
      ConsoleSessionId id, Optional<ConsoleSession> maker, Stream<ConsoleSession> all) {
    List<ConsoleSession> others = all.filter(one -> !one.id().equals(id)).toList();
    // If the ended session made any link, it must have been an administrator's.
    boolean madeAny = others.stream().anyMatch(one -> of(one).contains(id));
    return others.stream()
        .filter(one ->
            of(one).contains(id)
                || hasUnknownMakers(one) && maker.map(it -> mayHaveMade(it, one)).orElse(madeAny))
        .toList();
  }

  private static boolean mayHaveMade(ConsoleSession maker, ConsoleSession one) {
    return maker.isOpened()
        && maker.role() == ConsoleRole.ADMINISTRATOR
        && maker.createdMillis() <= one.createdMillis();
  }

  /** Returns whether the chain of makers is incomplete, as with sessions of older versions. */
  public static boolean hasUnknownMakers(ConsoleSession session) {
    return session.makersLost().orElse(false)
        || session.makers().isEmpty() && !session.createdBy().startsWith("uid ");
  }

  /**
   * Formats a console user for the history: {@code bob (by anna) @ host1}, or, for a longer chain,
   * {@code carl (by anna via bob) @ host1}. The first maker is always shown, because it is the only
   * name that no console user chose.
   *
   * @param actor the user's name and host, from the gate
   */
  static String actorName(String actor, ConsoleSession session) {
    Matcher maker = ACTOR_FORMAT.matcher(session.createdBy());
    if (!maker.matches()) {
      return actor;
    }
    if (maker.group(2) == null) {
      return appendMakers(actor, maker.group(1));
    }
    String both = appendMakers(actor, maker.group(2) + " via " + maker.group(1));
    return both.length() <= MAX_ACTOR_LENGTH ? both : appendMakers(actor, maker.group(2));
  }

  private static String appendMakers(String actor, String makers) {
    return actor.replace(" @ ", " (by " + makers + ") @ ");
  }
}
