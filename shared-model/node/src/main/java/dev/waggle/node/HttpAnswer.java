package dev.waggle.node;

/** An HTTP response: its status, and its body with the chunks joined. */
public record HttpAnswer(int status, byte[] body) {
  public boolean isSuccess() {
    return status >= 200 && status < 300;
  }
}
