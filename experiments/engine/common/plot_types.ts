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
  readonly shape?: "steps" | "lines";
  readonly marks?: readonly Mark[];
}

/** A plot as its page stores it: each series has a value, or null, for each of the same x values. */
export interface AlignedPlot extends Omit<Plot, "series"> {
  readonly xValues: number[];
  readonly series: readonly (Omit<Series, "points"> & { readonly values: (number | null)[] })[];
}
