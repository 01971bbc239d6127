package dev.waggle.model.stack;

import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/**
 * What {@code waggle stack restore} copies into a stack.
 *
 * @param from the stack that has the backups
 * @param names the target's databases and volumes; none means all that has a backup
 * @param useData the consents to replace data that looks like production's, and to lose files
 */
@RecordBuilder
public record CopyRequest(String from, List<String> names, List<String> useData)
    implements CopyRequestBuilder.With {

  /**
   * The one-off run that loads a snapshot of one job.
   *
   * @param name of the run's service
   */
  public record Run(String name, CopyRequest request, String job, String snapshot) {}

  public CopyRequest {
    names = Copies.of(names);
    useData = Copies.of(useData);
  }
}
