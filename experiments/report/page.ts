import { drawPlots } from "./plot_script.ts";
import { uplotScript, uplotStyle } from "./uplot_files.ts";

const style = `
:root{color-scheme:light dark;--ink:#1c2430;--soft:#5b6672;--paper:#fff;--panel:#f5f7f9;--rule:#dde3ea;--good:#14713d;--bad:#b3261e;--blue:#2f6fb0;--amber:#b45309;--violet:#8a4fc7}
@media(prefers-color-scheme:dark){:root{--ink:#e4e9ef;--soft:#9aa7b4;--paper:#12161b;--panel:#1a2027;--rule:#2d3640;--good:#4cc38a;--bad:#ff8078;--blue:#6cb0f5;--amber:#f0a04b;--violet:#c49bf2}}
body{font:15px/1.5 system-ui,sans-serif;max-width:62rem;margin:1rem auto;padding:0 1rem;color:var(--ink);background:var(--paper)}
h1{font-size:1.5rem;margin:.6rem 0;overflow-wrap:anywhere}h2{font-size:1.1rem;margin-top:2.2rem}
div.wide{overflow-x:auto}table{border-collapse:collapse;font-variant-numeric:tabular-nums}
td,th{padding:.2rem .6rem;text-align:right;border-bottom:1px solid var(--rule);white-space:nowrap}td:first-child,th:first-child{text-align:left}
table.words td,table.words th{text-align:left;white-space:normal}
table.timeline td:nth-child(-n+3){white-space:nowrap}table.timeline{margin-top:1rem}.unsure{color:var(--amber)}
table.logs td{font:12px/1.4 ui-monospace,monospace;vertical-align:top;white-space:pre-wrap;overflow-wrap:anywhere}table.logs td:nth-child(-n+2){white-space:nowrap}
table.logs .event td{background:var(--panel);font-weight:700}details{margin-top:1rem}summary{cursor:pointer}details input{width:5rem}select{max-width:100%}
.good{color:var(--good)}.bad{color:var(--bad)}small{color:var(--soft)}
pre{background:var(--panel);padding:1rem;overflow:auto;border-radius:6px}
figure{margin:.8rem 0;background:var(--panel);border-radius:6px;overflow:hidden}
figcaption{font-weight:600}figcaption,figure>p,noscript{display:block;margin:0;padding:.4rem .8rem}
.uplot{font-family:inherit}.u-legend th,.u-legend td{border:0;white-space:normal}.u-select{background:#8884}
.mark{position:absolute;top:0;bottom:0;width:3px;border-left:1px dashed var(--soft)}.mark.step{border-color:var(--bad)}
.mark span{position:absolute;left:0;padding:0 4px;font-size:11px;line-height:14px;max-width:16rem;overflow:hidden;text-overflow:ellipsis;white-space:nowrap}
.mark span.before{left:auto;right:100%}
.lane{position:absolute;left:0;right:0}.lane b{position:absolute;right:100%;padding-right:8px;font-weight:400;color:var(--soft);white-space:nowrap}
.lane span{position:absolute;box-sizing:border-box;text-indent:4px;overflow:hidden;text-overflow:ellipsis;white-space:nowrap;border-left:1px solid var(--panel);background:var(--rule);color:var(--soft)}
.lane .strong{background:var(--blue);color:var(--paper)}.lane .partial{background:var(--amber);color:var(--paper)}.lane .bad{background:var(--bad);color:var(--paper)}.lane .fault{background:var(--ink);color:var(--paper)}
table.grid{width:100%;font-size:14px;line-height:1.3}table.grid td,table.grid th{padding:.15rem .6rem;white-space:pre}table.grid a{display:block;color:inherit;text-decoration:none}table.grid a:hover{text-decoration:underline}
table.outages th,table.outages td:nth-child(-n+4){white-space:nowrap}
`;

export function escapeHtml(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");
}

/**
 * Returns a page that needs no other file and no network, in light and dark themes. It adds scripts only for plots.
 * @param body HTML
 */
export function htmlPage(title: string, body: string): string {
  const hasPlots = body.includes("<figure data-plot=");
  return `<!DOCTYPE html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">
<title>${escapeHtml(title)}</title><style>${hasPlots ? uplotStyle : ""}${style}</style>
${body}
${hasPlots ? `<script>${uplotScript}(${drawPlots})(uPlot);</script>` : ""}
</html>
`;
}

/** Renders rows of text, the first of which is the head. @param kind `words` for cells that are not numbers */
export function htmlTable([head = [], ...rows]: readonly (readonly string[])[], kind = "numbers"): string {
  const row = (tag: string, texts: readonly string[]) =>
    `<tr>${texts.map((each) => `<${tag}>${escapeHtml(each)}</${tag}>`).join("")}</tr>`;
  return `<div class="wide"><table class="${kind}">${row("th", head)}${
    rows.map((each) => row("td", each)).join("")
  }</table></div>`;
}
