/** The files of uPlot that a page embeds. The npm package has their text in the place of this module. */
import script from "uplot/dist/uPlot.iife.min.js" with { type: "text" };
import style from "uplot/dist/uPlot.min.css" with { type: "text" };

export const uplotScript: string = script;
export const uplotStyle: string = style;
