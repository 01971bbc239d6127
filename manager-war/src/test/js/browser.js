// The globals that modules touch when they load. A test imports this before them.
Object.assign(globalThis, {
  addEventListener() {},
  document: { addEventListener() {}, createTreeWalker() {} },
  location: new URL("http://localhost/ui/#/"),
});
// Newer versions of Node have one of their own.
Object.defineProperty(globalThis, "localStorage", { value: { getItem: () => null } });

/** From now on timers fire only in the returned function, which lets so many seconds pass. */
export function virtualTime() {
  const realTimeout = setTimeout;
  /** @type {({run: () => void, at: number, every: number} | undefined)[]} */
  const timers = [];
  let now = 0;
  const set =
    (/** @type {boolean} */ repeats) =>
    (/** @type {() => void} */ run, ms = 0) =>
      timers.push({ run, at: now + ms, every: repeats ? ms : Infinity });
  const clear = (/** @type {number} */ id) => (timers[id - 1] = undefined);
  Object.assign(globalThis, { setTimeout: set(false), clearTimeout: clear });
  Object.assign(globalThis, { setInterval: set(true), clearInterval: clear });
  return async (/** @type {number} */ seconds) => {
    for (const end = now + 1000 * seconds; now < end; now += 100) {
      await new Promise((done) => realTimeout(done));
      for (const timer of timers) {
        if (!timer || timer.at > now) continue;
        timer.at += timer.every;
        timer.run();
      }
    }
  };
}
