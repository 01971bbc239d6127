package dev.waggle.it.linear;

/** The interval and description of a fault. Times use the same clock as {@link Call}. */
public record Disturbance(long began, long ended, String what) {
  boolean covers(Call call) {
    return began <= call.began() && call.ended() <= ended;
  }
}
