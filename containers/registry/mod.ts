export { createRegistry } from "./registry.ts";
export { localOnly } from "./local_only.ts";
