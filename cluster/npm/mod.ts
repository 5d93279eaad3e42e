/** The parts of the npm package that also run on Node.js. */
export { type EnvtestOptions, startEnvtest } from "./child_cluster.ts";
