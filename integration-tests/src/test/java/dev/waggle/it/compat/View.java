package dev.waggle.it.compat;

import java.util.List;
import java.util.function.UnaryOperator;

/** Selects the part of a command's output that is compared. */
interface View {
  /**
   * Returns the lines to compare. {@code plain} normalizes ids and names. It changes lengths, so
   * split a table into cells first.
   */
  List<String> of(Command.Answer answer, UnaryOperator<String> plain);
}
