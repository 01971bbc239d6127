package dev.waggle.manager.core.reading.site;

import dev.waggle.manager.core.reading.site.Answer.Grade;
import java.util.Optional;

/**
 * How a site was before the stack's last deploy, rollback, start or restart.
 *
 * @param before the last answer under a good revision, or a sound one since. Empty if unknown
 * @param hasAnswered whether the site ever gave an answer that fails nothing
 * @param hadSuccess whether a 400 or 404 would take the place of success
 */
record SiteHistory(Optional<Answer> before, boolean hasAnswered, boolean hadSuccess) {
  /** Takes an answer that the present labels have given. */
  SiteHistory with(Answer answer) {
    Grade grade = answer.grade().orElse(null);
    return grade == null
        ? this
        : new SiteHistory(
            before.map(old ->
                !answer.isFault() && !isGone(answer) && old.isWorseThan(grade) ? answer : old),
            hasAnswered || answer.isUp(),
            hadSuccess || grade == Grade.SUCCESS);
  }

  /** Begins a release after a good one. */
  SiteHistory next(Optional<Answer> last) {
    return last.filter(answer -> answer.grade().isPresent())
        .map(answer ->
            new SiteHistory(last, hasAnswered, hadSuccess && !answer.is(Grade.CLIENT_ERROR)))
        .orElseGet(this::withoutExcuse);
  }

  /** Maintenance outlasts a stop. Any other fault is what the start is meant to end. */
  SiteHistory afterStop() {
    return before.filter(Answer::isMaintenance).isPresent() ? this : withoutExcuse();
  }

  SiteHistory withoutExcuse() {
    return new SiteHistory(before.filter(answer -> !answer.isFault()), hasAnswered, hadSuccess);
  }

  /** Whether the site was as bad before. A 503 is maintenance, and hides how the site was. */
  boolean excuses(Answer now) {
    return before
        .filter(old -> old.isFault() && (!old.isMaintenance() || now.isMaintenance()))
        .flatMap(Answer::grade)
        .filter(old -> now.grade().isPresent() && !now.isWorseThan(old))
        .isPresent();
  }

  boolean isGone(Answer now) {
    return hadSuccess && now.isNotFound();
  }

  /** Whether the site gave an answer that fails nothing. */
  boolean wasWell() {
    return before.filter(answer -> !answer.isFault()).isPresent();
  }

  boolean wasSuccess() {
    return before.filter(answer -> answer.is(Grade.SUCCESS)).isPresent();
  }
}
