/** The part of a benchmark's report that says how each table of its input was read. */
import type { DoubtCode } from "../../report/doubts.ts";

export interface ColumnReading {
  readonly title: string;
  /** The field's name in `--columns`. It is empty for a column that only decides which rows are left out. */
  readonly field: string;
  readonly meaning: string;
  readonly unit: string;
  /** Whether `--columns` chose the column. */
  readonly isMapped: boolean;
  /** The number of rows that were used and have no value for the field. Only the field's first column counts them. */
  readonly emptyCells: number;
}

export interface LeftOutRows {
  readonly reason: string;
  readonly rows: number;
  /** In a JSON file, this is the number of the entry. */
  readonly firstLine: number;
}

/** The work of a whole trace, before flags such as `--pods` or `--rate` change it. */
export interface TraceTotals {
  /** A gang is one job, and so is each pod outside a gang. */
  readonly jobs: number;
  readonly pods: number;
  readonly gangs: number;
  /** The sums of requests times durations. They leave out the pods that never end. */
  readonly cpuHours: number;
  readonly gpuHours: number;
  readonly endlessPods: number;
  /** The time from the first arrival to the last. */
  readonly spanMs: number;
  /** The nodes that the load is measured against, and the sums of their resources. */
  readonly cluster: {
    readonly nodes: number;
    readonly cpus: number;
    readonly memoryBytes: number;
    readonly gpus: number;
  };
  /**
   * The work as a share of what the nodes can do in that span, in which a pod that never ends runs until the last
   * arrival. If the span is 0, it is the requests as a share of the nodes' capacity. It is null for a resource that the
   * nodes lack.
   */
  readonly load: Readonly<Record<"cpu" | "memory" | "gpu", number | null>>;
  /** The jobs that ask for more than the largest node has for one pod, or than all nodes have together. */
  readonly oversizedJobs: number;
}

/** One replay of a trace under `--load-factor`. */
export interface ReplayLoad {
  readonly workload: string;
  readonly factor: number;
  readonly load: TraceTotals["load"];
}

/** An unread column that looks as if it held a field which the table otherwise lacks. */
export interface Lookalike {
  readonly title: string;
  readonly field: string;
  readonly by: "title" | "values";
}

export interface TableReading {
  readonly file: string;
  readonly holds: "jobs" | "nodes";
  /** The format's name in `--format`. */
  readonly format: string;
  readonly formatLabel: string;
  readonly recognisedBy: "flag" | "titles" | "rows" | "entries" | "numbers";
  readonly columns: readonly ColumnReading[];
  readonly unusedColumns: readonly string[];
  /** The rows of data, with those that are left out. */
  readonly rows: number;
  readonly leftOut: readonly LeftOutRows[];
  readonly notes: readonly string[];
  readonly lookalikes: readonly Lookalike[];
  /** The reasons why the replay may not be what the table's author meant. */
  readonly warnings: readonly string[];
  /** The code of each warning. Without it, all are about columns that were not read. */
  readonly warningCodes?: readonly DoubtCode[];
  /** A table has the totals of its jobs or the number of its nodes, and the other is null. */
  readonly jobs: TraceTotals | null;
  readonly nodes: number | null;
}
