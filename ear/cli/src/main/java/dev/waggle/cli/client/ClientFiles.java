package dev.waggle.cli.client;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.PrivateFile;
import dev.waggle.model.api.ClientGrant;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A new private directory with a client's files. Closing removes an incomplete one. */
final class ClientFiles implements AutoCloseable {
  private final Path directory;
  private final List<Path> written = new ArrayList<>();
  private boolean complete;

  private ClientFiles(Path directory) {
    this.directory = directory;
  }

  static ClientFiles create(Path directory) {
    try {
      return new ClientFiles(
          Files.createDirectory(
              directory,
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))));
    } catch (IOException e) {
      String why =
          e instanceof FileAlreadyExistsException ? " already exists" : " cannot be created";
      throw new Failure(directory + why + ": name a new directory with --out");
    }
  }

  /** Writes a new private key. */
  KeyPair newKey() throws IOException {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      KeyPair pair = generator.generateKeyPair();
      write("key.pem", pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
      return pair;
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has elliptic curves", e);
    }
  }

  static String pem(String type, byte[] der) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted(type, lines);
  }

  void complete(ClientGrant grant) throws IOException {
    write("cert.pem", grant.certificate());
    write("ca.pem", grant.trustRoot());
    complete = true;
  }

  private void write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    try (Writer out = Channels.newWriter(PrivateFile.create(file), StandardCharsets.UTF_8)) {
      written.add(file);
      out.write(text);
    }
  }

  @Override
  public void close() throws IOException {
    if (!complete) {
      for (Path file : written) {
        Files.delete(file);
      }
      Files.delete(directory);
    }
  }
}
