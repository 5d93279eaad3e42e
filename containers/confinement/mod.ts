export * from "./capabilities.ts";
export * from "./cgroups/mod.ts";
export * from "./seccomp/mod.ts";
export * from "./users/mod.ts";
