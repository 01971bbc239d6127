package dev.waggle.cli.backup;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.model.api.RestoreRequest;
import dev.waggle.node.backup.BadBackup;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "restore")
public final class RestoreCommand extends SwarmCommand {
  @Parameters(index = "0", paramLabel = "FILE")
  String file = "";

  @Option(names = "--passphrase-file", paramLabel = "FILE")
  Optional<String> passphraseFile = Optional.empty();

  @Option(names = "--advertise-addr", paramLabel = "ADDR")
  Optional<String> advertise = Optional.empty();

  @Option(names = "--listen-addr", paramLabel = "ADDR")
  Optional<String> listen = Optional.empty();

  @Option(names = "--data-path-addr", paramLabel = "ADDR")
  Optional<String> dataPath = Optional.empty();

  @Option(names = "--external-ca", paramLabel = "URL")
  Optional<String> externalCa = Optional.empty();

  @Option(names = "--check")
  boolean check;

  @Option(names = "--rehearse")
  boolean rehearse;

  @Option(names = "--force")
  boolean force;

  @Override
  public int run(Invocation call) throws BadBackup {
    Failure.require(!(check && rehearse), "give either --check or --rehearse");
    Connection.Local node = Backups.connect(target.localSocket(call));
    Backups backups = new Backups(node, new Passphrase(passphraseFile), call.terminal().out());
    if (check) {
      backups.check(Path.of(file));
    } else {
      backups.restore(Path.of(file), rehearse, this::request);
    }
    return 0;
  }

  RestoreRequest request(String secret) {
    return new RestoreRequest(secret, listen, advertise, dataPath, force, externalCa);
  }
}
