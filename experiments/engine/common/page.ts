import { escapeHtml } from "./plot.ts";

const style = `
:root{color-scheme:light dark;--ink:#1c2430;--soft:#5b6672;--paper:#fff;--panel:#f5f7f9;--rule:#dde3ea;--good:#14713d;--bad:#b3261e;--read:#2f6fb0;--write:#14713d;--refused:#8d98a5;--during:#b45309}
@media(prefers-color-scheme:dark){:root{--ink:#e4e9ef;--soft:#9aa7b4;--paper:#12161b;--panel:#1a2027;--rule:#2d3640;--good:#4cc38a;--bad:#ff8078;--read:#6cb0f5;--write:#4cc38a;--refused:#76828f;--during:#f0a04b}}
body{font:15px/1.5 system-ui,sans-serif;max-width:62rem;margin:2rem auto;padding:0 1rem;color:var(--ink);background:var(--paper)}
h1{font-size:1.5rem}h2{font-size:1.1rem;margin-top:2.2rem}
div.wide{overflow-x:auto}table{border-collapse:collapse;font-variant-numeric:tabular-nums}
td,th{padding:.2rem .6rem;text-align:right;border-bottom:1px solid var(--rule);white-space:nowrap}td:first-child,th:first-child{text-align:left}
table.words td,table.words th{text-align:left;white-space:normal}
table.timeline td:nth-child(-n+3){white-space:nowrap}table.timeline{margin-top:1rem}.unsure{color:var(--during)}
.good{color:var(--good)}.bad{color:var(--bad)}small,figcaption{color:var(--soft)}figure{margin:0}
pre{background:var(--panel);padding:1rem;overflow:auto;border-radius:6px}
svg{width:100%;height:auto;background:var(--panel);border-radius:6px}svg text{font:11px system-ui,sans-serif;fill:var(--soft)}
.grid{stroke:var(--rule)}.mark{stroke:var(--soft);stroke-dasharray:4 3}.mark.fault{stroke:var(--bad)}
circle{fill-opacity:.75}circle.read,rect.read{fill:var(--read)}circle.write,rect.write{fill:var(--write)}circle.refused{fill:var(--refused)}circle.unanswered{fill:var(--bad)}
rect.failed{fill:var(--bad)}rect.succeeded{fill:var(--good);fill-opacity:.35}
rect.open{fill:var(--panel);stroke:var(--refused);stroke-dasharray:4 3}
.curve{fill:none;stroke-width:2}.curve.before{stroke:var(--read)}.curve.during{stroke:var(--during)}.curve.after{stroke:var(--write)}
.series0{stroke:var(--read)}.series1{stroke:var(--during);stroke-dasharray:7 3}.series2{stroke:var(--write);stroke-dasharray:2 2}
.series3{stroke:var(--bad);stroke-dasharray:9 3 2 3}.series4{stroke:var(--ink);stroke-dasharray:12 4}.series5{stroke:var(--refused)}
svg text.title{font-size:13px;font-weight:600;fill:var(--ink)}figure+figure{margin-top:.8rem}
svg text.before{fill:var(--read)}svg text.during{fill:var(--during)}svg text.after{fill:var(--write)}
`;

/** Returns a self-contained page without scripts, in light and dark themes. @param body HTML */
export function htmlPage(title: string, body: string): string {
  return `<!DOCTYPE html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">
<title>${escapeHtml(title)}</title><style>${style}</style>
${body}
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
