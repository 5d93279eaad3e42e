/** Describes a plot. A report writes the description into its page, and the page's script draws it. */

export interface Axis {
  /** The name of the quantity on the axis. */
  readonly label: string;
  readonly unit: string;
  /** The default is `linear`. On a `tail` axis, 1 stands for the 90th percentile, 2 for the 99th, and so on. */
  readonly scale?: "linear" | "log" | "tail";
}

export interface Series {
  readonly name: string;
  /** The points, in ascending order of x. */
  readonly points: readonly (readonly [x: number, y: number])[];
  /** Fills the area below the series in green, red or amber. A later series covers an earlier one. */
  readonly area?: "good" | "bad" | "amber";
  /** The colour of its dots, whose points may come in any order. */
  readonly colour?: "blue" | "good" | "violet" | "amber" | "ink" | "bad";
}

/** A labelled row above a plot, with which it shares the x axis. A later span covers an earlier one. */
export interface Lane {
  readonly name: string;
  readonly spans: readonly {
    readonly from: number;
    readonly to: number;
    readonly label: string;
    readonly tone: "quiet" | "strong" | "partial" | "bad" | "fault";
  }[];
}

/** A labelled vertical line. */
export interface Mark {
  readonly x: number;
  readonly label: string;
  /** A step is drawn in red, and the cluster's reaction to one in grey. */
  readonly isStep: boolean;
}

export interface Plot {
  readonly title: string;
  readonly x: Axis;
  readonly y: Axis;
  readonly series: readonly Series[];
  /** With `steps`, the default, a value holds until the next point. With `lines`, straight lines join the points. */
  readonly shape?: "steps" | "lines" | "dots";
  readonly lanes?: readonly Lane[];
  readonly marks?: readonly Mark[];
}

/**
 * A plot as its page stores it: each series has a value, or null, for each of the same x values. A series of dots would
 * be nearly all nulls, so it has x values of its own, and the plot keeps only the first and the last.
 */
export interface AlignedPlot extends Omit<Plot, "series"> {
  readonly xValues: number[];
  readonly series:
    readonly (Omit<Series, "points"> & { readonly xValues?: number[]; readonly values: (number | null)[] })[];
}
