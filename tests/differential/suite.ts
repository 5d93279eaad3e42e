import type { Difference } from "./compare.ts";
import type { Server } from "./servers.ts";
import type { Target } from "./target.ts";

/** One case, sent to both sides. */
export interface Result {
  /** The table's row: a kind, or a group of requests. */
  readonly group: string;
  readonly name: string;
  /** Whether Kubernetes answered with an error. */
  readonly refused: boolean;
  readonly differences: readonly Difference[];
}

export interface SuiteOptions {
  readonly target: Target;
  /** Tested against `group: name`. */
  readonly only: RegExp;
  /** Run only the share of the cases that `test:long` has time for. */
  readonly slice: boolean;
  /** Reuse kube-apiserver's responses of an earlier run, where the suite can. */
  readonly cache: boolean;
  /** Started on first use and shared by the suites, which keep to namespaces and names of their own. */
  kubernetes(): Promise<Server>;
  sauropod(): Promise<Server>;
}

export type Suite = (options: SuiteOptions) => Promise<Result[]>;
