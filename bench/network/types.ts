export interface NetworkInput {
  readonly steps: readonly ("services" | "policies" | "dns")[];
  readonly services: number;
  readonly policies: number;
  readonly samples: number;
  readonly seconds: number;
  readonly runs: number;
}

/** Records one run's value of a figure. A null value means that the run had no samples. */
export type RecordFigure = (what: string, unit: string, value: number | null) => void;
