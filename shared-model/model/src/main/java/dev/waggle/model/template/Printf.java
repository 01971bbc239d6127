package dev.waggle.model.template;

import dev.waggle.model.template.Value.GoInt;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Implements {@code printf}. As in Go, a bad format leaves a marker in the result. */
final class Printf {
  private static final int MAX_WIDTH = 1_000_000;
  private static final Pattern INDEX = Pattern.compile("\\d{1,7}");

  private final String format;
  private final List<Value> args;
  private final WorkBudget work;
  private final StringBuilder out = new StringBuilder();
  private final Printer printer;
  private int at;
  private int nextArg;
  private boolean indexed;
  private boolean badIndex;

  private Printf(String format, List<Value> args, WorkBudget work) {
    this.format = format;
    this.args = args;
    this.work = work;
    this.printer = new Printer(out, work);
  }

  static String of(String format, List<Value> args, WorkBudget work) {
    return new Printf(format, args, work).run();
  }

  private String run() {
    for (int percent = format.indexOf('%'); percent >= 0; percent = format.indexOf('%', at)) {
      work.step(0);
      printer.put(format.substring(at, percent));
      at = percent + 1;
      verb().ifPresentOrElse(this::print, () -> printer.put("%!(NOVERB)"));
    }
    printer.put(format.substring(at));
    if (!indexed && nextArg < args.size()) {
      for (int i = nextArg; i < args.size(); i++) {
        printer.put(i == nextArg ? "%!(EXTRA " : ", ");
        printer.putTyped(args.get(i), Verb.PLAIN);
      }
      printer.put(")");
    }
    return out.toString();
  }

  private void print(Verb verb) {
    if (verb.letter() == '%') {
      printer.put("%");
    } else if (badIndex || nextArg >= args.size()) {
      printer.put("%!" + Utf8.bytes(verb.letter()) + (badIndex ? "(BADINDEX)" : "(MISSING)"));
    } else {
      printer.value(args.get(nextArg++), verb);
    }
  }

  /** Reads flags, width, precision and letter. An index belongs before a star or the letter. */
  private Optional<Verb> verb() {
    badIndex = false;
    String flags = "";
    while (accept("#0+- ")) {
      char flag = format.charAt(at - 1);
      flags = flags.indexOf(flag) < 0 ? flags + flag : flags;
    }
    boolean openIndex = index();
    int width;
    if (accept("*")) {
      width = star(-MAX_WIDTH, "%!(BADWIDTH)").orElse(0);
      openIndex = false;
    } else {
      int begin = at;
      width = number();
      badIndex |= openIndex && at > begin;
    }
    int precision = -1;
    if (at + 1 < format.length() && accept(".")) {
      badIndex |= openIndex;
      openIndex = index() && !format.startsWith("*", at);
      precision = accept("*") ? star(0, "%!(BADPREC)").orElse(-1) : number();
    }
    if (!openIndex) {
      index();
    }
    if (at == format.length()) {
      return Optional.empty();
    }
    int letter = Utf8.runeAt(format, at);
    at = Utf8.after(format, at);
    return Optional.of(
        new Verb(
            width < 0 ? flags + "-" : flags,
            Math.abs(width),
            precision,
            letter == Utf8.INVALID ? 0xfffd : letter));
  }

  /** Reads {@code [n]}, which chooses the next argument; false if there is none. */
  private boolean index() {
    if (!accept("[")) {
      return false;
    }
    indexed = true;
    int close = at + 1 < format.length() ? format.indexOf(']', at) : -1;
    work.charge(close < 0 ? format.length() - at : 0);
    String digits = close < 0 ? "" : format.substring(at, close);
    at = Math.max(at, close + 1);
    int number = INDEX.matcher(digits).matches() ? Integer.parseInt(digits) : -1;
    if (number >= 1 && number <= args.size()) {
      nextArg = number - 1;
    } else {
      badIndex = true;
    }
    return number >= 0;
  }

  private Optional<Integer> star(int min, String mark) {
    if (nextArg < args.size()
        && args.get(nextArg++) instanceof GoInt whole
        && whole.number() >= min
        && whole.number() <= MAX_WIDTH) {
      return Optional.of((int) whole.number());
    }
    printer.put(mark);
    return Optional.empty();
  }

  /** Reads a width or precision. A number that is too large ends the format. */
  private int number() {
    int number = 0;
    while (accept("0123456789")) {
      if (number > MAX_WIDTH) {
        at = format.length();
        return 0;
      }
      number = number * 10 + format.charAt(at - 1) - '0';
    }
    return number;
  }

  private boolean accept(String anyOf) {
    boolean matches = at < format.length() && anyOf.indexOf(format.charAt(at)) >= 0;
    at += matches ? 1 : 0;
    return matches;
  }
}
