import type { Platform } from "../../../platform/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import type { ComponentStatus } from "../../host/supervisor/mod.ts";

/** The subset of ClusterControl that this folder needs. Its members are documented there. */
export interface MachineControl {
  readonly platform: Platform;
  readonly directory: string;
  readSpec(): Promise<ClusterSpec>;
  changeSpec(change: (spec: ClusterSpec) => ClusterSpec): Promise<ClusterSpec>;
  issueCertificates(spec: ClusterSpec): Promise<void>;
  status(): Promise<{ readonly components: readonly ComponentStatus[]; readonly versions?: { sauropod: string } }>;
  reload(): Promise<void>;
  replace(component: string): Promise<void>;
  inDirectory<T>(work: () => Promise<T>): Promise<T>;
}
