import { connection } from "./live.js";
import { route } from "./router.js";

/** Why nothing can be changed at the moment, or "" if it can. */
export function whyOff() {
  if (route().query.at) return "This page shows the past. Go back to now to change something.";
  if (connection.lostAt) return "The manager does not answer. Changes are off until it does.";
  if (connection.frame?.Leaderless)
    return "The swarm has no leader. Changes are off until it has one.";
  return "";
}
