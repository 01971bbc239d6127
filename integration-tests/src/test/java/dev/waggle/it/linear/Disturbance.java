package dev.waggle.it.linear;

/**
 * A fault while it was in force, on the clock of the calls.
 *
 * @param what for people
 */
public record Disturbance(long began, long ended, String what) {
  boolean covers(Call call) {
    return began <= call.began() && call.ended() <= ended;
  }
}
