package dev.waggle.manager.adapter.history;

import dev.waggle.manager.core.reading.history.HistoryFacts;
import dev.waggle.manager.core.rules.text.TaskErrors;
import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.Optional;

/**
 * Redacts the error texts that 0.0 and 0.1 stored in rows of tasks and services. Makes one pass in
 * time order, in small steps that hold no lock for long. Confined to one thread.
 */
final class RowCleaning {

  private static final int STEP_ROWS = 5_000;

  private static final String STEP_END_SQL =
      "select max(at_micros) from (select at_micros from history where at_micros > ?"
          + " order by at_micros limit "
          + STEP_ROWS
          + ") step";

  private static final String IN_STEP = " at_micros > ? and at_micros <= ? and object_type = ?";

  private static final String FIND_MARK =
      "select 1 where to_regclass('history_cleaned') is not null";
  private static final String MARK = "create table if not exists history_cleaned ()";

  private long cursor = Long.MIN_VALUE;
  private boolean done;

  /** Cleans the next rows; false once none are left. */
  boolean step(HistoryDatabase database) {
    if (!done) {
      Optional<Long> end = database.inTransaction(this::cleanNext);
      cursor = end.orElse(cursor);
      done = end.isEmpty();
    }
    return !done;
  }

  /** Takes a step in PostgreSQL. There an empty table tells all managers that the pass is done. */
  void stepUnlessMarked(HistoryDatabase shared) {
    done = done || shared.read(em -> !em.createNativeQuery(FIND_MARK).getResultList().isEmpty());
    if (!done && !step(shared)) {
      shared.update(em -> em.createNativeQuery(MARK).executeUpdate());
    }
  }

  private Optional<Long> cleanNext(EntityManager em) {
    if (!(em.createNativeQuery(STEP_END_SQL).setParameter(1, cursor).getSingleResult()
        instanceof Number end)) {
      return Optional.empty();
    }
    List.of("task", "service").forEach(type -> clean(em, type, end.longValue()));
    return Optional.of(end.longValue());
  }

  private void clean(EntityManager em, String type, long end) {
    List<?> messages =
        em.createNativeQuery(
                "select distinct message from history where message is not null and" + IN_STEP)
            .setParameter(1, cursor)
            .setParameter(2, end)
            .setParameter(3, type)
            .getResultList();
    for (Object stored : messages) {
      String message = stored.toString();
      // HistoryFacts truncates the message to its column's width.
      String clean =
          HistoryFacts.NONE
              .withMessage(Optional.of(TaskErrors.redactAll(type, message)))
              .message()
              .orElseThrow();
      if (!clean.equals(message)) {
        em.createNativeQuery("update history set message = ? where message = ? and" + IN_STEP)
            .setParameter(1, clean)
            .setParameter(2, message)
            .setParameter(3, cursor)
            .setParameter(4, end)
            .setParameter(5, type)
            .executeUpdate();
      }
    }
  }
}
