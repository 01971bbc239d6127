// The globals that modules touch when they load. A test imports this before them.
Object.assign(globalThis, {
  addEventListener() {},
  document: { addEventListener() {}, createTreeWalker() {} },
  location: new URL("http://localhost/ui/#/"),
});
// Newer versions of Node have one of their own.
Object.defineProperty(globalThis, "localStorage", { value: { getItem: () => null } });
