import { must } from "../../base/assert.ts";
import { type SystemCall, systemCallNumber } from "./table.ts";

export type { SystemCall };

/** The supported CPU architectures, named as by `uname -m`. */
export type CpuArchitecture = "x86_64" | "aarch64";

export function syscallNumber(name: SystemCall, processor: CpuArchitecture): number {
  return must(systemCallNumber(name, processor), "both processors have every SystemCall");
}
