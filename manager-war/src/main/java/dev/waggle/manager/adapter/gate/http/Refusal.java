package dev.waggle.manager.adapter.gate.http;

/** Aborts the handling of a request, and carries the answer for the client. */
public final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient DockerAnswer answer;

  public Refusal(DockerAnswer answer) {
    super(answer.body(), null, false, false);
    this.answer = answer;
  }

  public Refusal(int status, String message) {
    this(DockerAnswer.error(status, message));
  }

  public DockerAnswer answer() {
    return answer;
  }
}
