package dev.waggle.manager.adapter.rest.backup;

import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.membership.backup.BackupCommands;
import dev.waggle.manager.core.membership.backup.BackupService;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.api.BackupPart;
import dev.waggle.model.api.BackupRequest;
import dev.waggle.model.api.RejoinRequest;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.api.RestoreRequest;
import dev.waggle.protocol.Followed;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Backup and restore, and the routes by which a restored manager reclaims its nodes. */
@RestResource
@Path("/")
public class BackupResource {
  private final Proposals proposals;
  private final BackupService backups;

  @Inject
  public BackupResource(Proposals proposals, BackupService backups) {
    this.proposals = proposals;
    this.backups = backups;
  }

  @POST
  @Path(Paths.BACKUP)
  public Response take(byte[] body) {
    BackupService.PreparedBackup backup =
        backups.take(RequestBody.decode(body, BackupRequest.class), proposals);
    StreamingOutput file = out -> send(backup, out);
    return Response.ok(file, MediaType.APPLICATION_OCTET_STREAM_TYPE).build();
  }

  private static void send(BackupService.PreparedBackup backup, OutputStream out)
      throws IOException {
    try {
      backup.writeTo(bytes -> {
        try {
          out.write(bytes);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    } catch (UncheckedIOException e) {
      throw new IOException("the client has not taken the whole backup", e);
    }
  }

  @POST
  @Path(Paths.BACKUP_WRITTEN)
  public Response confirmWritten() {
    proposals.submit(BackupCommands.confirmWritten());
    return Response.noContent().build();
  }

  @POST
  @Path(Paths.RESTORE_PARTS)
  public Response receive(byte[] body) {
    backups.receive(RequestBody.decode(body, BackupPart.class));
    return Response.noContent().build();
  }

  @POST
  @Path(Paths.RESTORE)
  public RestoreReport restore(byte[] body) {
    return backups.restore(RequestBody.decode(body, RestoreRequest.class), proposals);
  }

  @POST
  @Path(Paths.REHEARSE)
  public RestoreReport rehearse(byte[] body) {
    return backups.rehearse(RequestBody.decode(body, RestoreRequest.class), proposals);
  }

  @POST
  @Path(Paths.REJOIN)
  public Response rejoin(byte[] body) {
    backups.rejoin(RequestBody.decode(body, RejoinRequest.class));
    return Response.noContent().build();
  }

  @GET
  @Path(Paths.FOLLOWED)
  public Followed followed() {
    return backups.followed();
  }

  @POST
  @Path(Paths.FOLLOWED)
  public Response follow(byte[] body) {
    backups.follow(RequestBody.decode(body, Followed.Call.class));
    return Response.noContent().build();
  }
}
