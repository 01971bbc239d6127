package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.membership.cluster.SettingsChange;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;

/** The swarm's settings that Docker does not have: durations are nanoseconds, as in its API. */
@RestResource
@Path(Paths.SETTINGS)
public class SettingsResource {
  private final Proposals proposals;

  @Inject
  public SettingsResource(Proposals proposals) {
    this.proposals = proposals;
  }

  @GET
  public SettingsChange.Settings inspect() {
    return SettingsChange.Settings.of(proposals.read());
  }

  /** Changes the settings that the body names, and returns all settings. */
  @POST
  public SettingsChange.Settings change(byte[] body) {
    return proposals.submit(RequestBody.decode(body, SettingsChange.class).command());
  }
}
