// For the tests. @types/node would also change the browser's globals, such as setTimeout.
declare module "node:*";
