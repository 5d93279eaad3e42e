/**
 * Makes the fields above a table of logs filter its rows. This function runs in the reader's browser: the page embeds its
 * source text, so it must not refer to any value outside itself.
 */
export function filterLogs(section: HTMLElement): void {
  const source = section.querySelector("select");
  const [from, until] = section.querySelectorAll("input");
  function filter(): void {
    for (const row of section.querySelectorAll("tr")) {
      const seconds = Number(row.dataset["seconds"]);
      const isOfOtherSource = !!source?.value && row.className !== "event" &&
        row.cells[1]?.textContent !== source.value;
      row.hidden = isOfOtherSource || seconds < Number(from?.value || -Infinity) ||
        seconds > Number(until?.value || Infinity);
    }
  }
  section.addEventListener("input", filter);
  section.querySelector("p[hidden]")?.removeAttribute("hidden");
}
